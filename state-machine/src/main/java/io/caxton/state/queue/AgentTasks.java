package io.caxton.state.queue;

import io.caxton.state.fleet.AgentLoad;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.route.Ask;
import io.caxton.state.route.Capabilities;
import io.caxton.state.route.RouteRule;
import io.caxton.v1.Agent;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The tasks that run at one agent. */
public final class AgentTasks {
  private static final RouteRule EXACT = RouteRule.of(Optional.empty());

  /** When an agent is lost, one command rewrites all its tasks on the heap of every replica. */
  private static final long PAYLOAD_BYTES_MAX = 128 << 20;

  private final Fleet fleet;
  private final String id;
  private final FleetTasks owner;
  private final Map<String, TaskTimer> running = new HashMap<>(4);
  // See AgentLoad.
  private final Map<String, Integer> asking = new HashMap<>();
  private long payloadBytes;
  private long otherBytes;
  private boolean touched;

  AgentTasks(Fleet fleet, FleetTasks owner, String id) {
    this.fleet = fleet;
    this.owner = owner;
    this.id = id;
  }

  String id() {
    return id;
  }

  public int runningTasks() {
    return running.size();
  }

  /** The ids of its running tasks, in the order in which they became ready. */
  public List<String> runningIds() {
    return running.values().stream()
        .sorted(Comparator.comparingLong(timer -> timer.order))
        .map(TaskTimer::taskId)
        .toList();
  }

  public long fenceOf(String runningId) {
    return running.get(runningId).fence;
  }

  public boolean holds(String taskId, long fence, long epoch) {
    TaskTimer timer = running.get(taskId);
    return timer != null && timer.fence == fence && timer.epoch == epoch;
  }

  /** Whether it gets no further task until one of its running tasks ends. */
  public boolean isAtPayloadLimit(int featureLevel) {
    long bytes = payloadBytes + (featureLevel >= FeatureLevel.SAFEGUARDS ? otherBytes : 0);
    return bytes >= PAYLOAD_BYTES_MAX && featureLevel >= FeatureLevel.TABLES;
  }

  /** What it can do, without that of which it runs as many tasks as it takes at once. */
  public Set<String> freeCapabilities() {
    Agent agent = fleet.agents().get(id);
    if (agent == null) {
      return Set.of();
    }
    Set<String> all = Capabilities.all(agent);
    if (asking.isEmpty()) {
      return VersionedCapability.offered(agent, all);
    }
    AgentLoad load = load();
    Set<String> free = new TreeSet<>(all);
    free.removeIf(capability -> isFull(agent, load, capability));
    return VersionedCapability.offered(agent, free);
  }

  /** Whether it takes no more tasks now that ask for this. */
  public boolean isFull(String capability) {
    Agent agent = capability.isEmpty() ? null : fleet.agents().get(id);
    return agent != null && isFull(agent, load(), capability);
  }

  /**
   * Whether as many tasks that ask for this run at the agent as it takes at once: of the version,
   * or of all versions together.
   */
  public static boolean isFull(Agent agent, AgentLoad load, String capability) {
    String name = Ask.nameOf(capability);
    return hasAll(agent, load, capability)
        || (!name.equals(capability) && hasAll(agent, load, name));
  }

  private static boolean hasAll(Agent agent, AgentLoad load, String capability) {
    int running = load.asking().getOrDefault(capability, 0);
    if (running == 0) {
      return false;
    }
    long bound = EXACT.concurrency(agent, Ask.of(capability, List.of()));
    return bound > 0 && running >= bound;
  }

  private AgentLoad load() {
    return new AgentLoad(running.size(), asking);
  }

  private void count(String capability, int more) {
    if (!capability.isEmpty()) {
      addTo(capability, more);
      String name = Ask.nameOf(capability);
      if (!name.equals(capability)) {
        addTo(name, more);
      }
    }
  }

  private void addTo(String capability, int more) {
    int tasks = asking.getOrDefault(capability, 0) + more;
    if (tasks == 0) {
      asking.remove(capability);
    } else {
      asking.put(capability, tasks);
    }
  }

  void add(TaskTimer timer, String capability) {
    touch();
    count(capability, 1);
    payloadBytes += timer.payloadBytes;
    otherBytes += timer.otherBytes;
    if (running.put(timer.taskId(), timer) != null) {
      throw new IllegalStateException("task runs twice: " + timer.taskId());
    }
  }

  TaskTimer get(String taskId) {
    return running.get(taskId);
  }

  TaskTimer remove(String taskId, String capability) {
    touch();
    count(capability, -1);
    TaskTimer timer = running.remove(taskId);
    payloadBytes -= timer == null ? 0 : timer.payloadBytes;
    otherBytes -= timer == null ? 0 : timer.otherBytes;
    return timer;
  }

  private void touch() {
    if (!touched) {
      touched = true;
      owner.touched().add(this);
    }
  }

  void flush(Map<String, AgentLoad> loads) {
    touched = false;
    if (running.isEmpty()) {
      loads.remove(id);
    } else {
      loads.put(id, new AgentLoad(running.size(), Map.copyOf(asking)));
    }
  }
}
