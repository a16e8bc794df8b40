package io.caxton.jepsen.demo.files;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.ProcessMark;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.Page;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RouteTarget;
import io.caxton.v1.Task;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Kills alternately an agent that holds a task and the leader, measures how long the cluster does
 * not serve, and starts the victim again.
 */
final class Killer {
  private static final Duration ALL_READY = Duration.ofSeconds(60);
  private static final long HOLDER_WAIT_NANOS = 10_000_000_000L;

  private final TemporaryCluster home;
  private final CaxtonClient client;
  private final AgentProcesses agents;
  private final Random random;
  private final long beganNanos;
  private final List<KilledProcess> kills = new ArrayList<>();

  /** Each agent's epoch when it was last killed. Its new process holds no task of that epoch. */
  private final Map<String, Long> killedEpochs = new HashMap<>();

  private KilledProcess.Kind next = KilledProcess.Kind.AGENT;
  private int hits;

  Killer(
      TemporaryCluster home,
      CaxtonClient client,
      AgentProcesses agents,
      Random random,
      long beganNanos) {
    this.home = home;
    this.client = client;
    this.agents = agents;
    this.random = random;
    this.beganNanos = beganNanos;
  }

  List<KilledProcess> kills() {
    return List.copyOf(kills);
  }

  /** Kills that hit what they were meant for: a holder of a task, or the leader. */
  int hits() {
    return hits;
  }

  /** Empty if there was no agent left that held a task. */
  Optional<KilledProcess> killNext() throws IOException, InterruptedException {
    Optional<KilledProcess> kill =
        switch (next) {
          case AGENT -> killHolder();
          case LEADER -> Optional.of(killLeader());
        };
    if (kill.isPresent()) {
      hits++;
      next = next.other();
    }
    return kill;
  }

  /**
   * Only with all three nodes in: killing a leader while another node is away ends the majority.
   */
  private KilledProcess killLeader() throws IOException {
    List<GetNodeResponse> views = new Readiness(home.cluster(), client).awaitAll(ALL_READY);
    LocalNode leader = home.cluster().node(Readiness.leader(views).orElseThrow().getNodeId());
    ProcessMark process = leader.process().orElseThrow();
    long pid = process.pid();
    // Loads the classes of the probe before it is timed.
    awaitServiceMillis(System.nanoTime());
    long killedNanos = System.nanoTime();
    process.kill();
    long outage = awaitServiceMillis(killedNanos);
    // Waiting for the process to disappear is not part of the outage.
    leader.kill();
    home.start(() -> home.cluster().start(leader));
    KilledProcess kill =
        new KilledProcess(
            KilledProcess.Kind.LEADER,
            leader.id(),
            pid,
            Optional.empty(),
            since(killedNanos),
            outage);
    kills.add(kill);
    return kill;
  }

  private Optional<KilledProcess> killHolder() throws IOException, InterruptedException {
    long until = System.nanoTime() + HOLDER_WAIT_NANOS;
    while (System.nanoTime() < until) {
      agents.replaceFallen();
      List<Task> running = new ArrayList<>(running(TaskFilter.newBuilder()));
      Collections.shuffle(running, random);
      for (Task task : running) {
        if (agents.runs(task.getAgentId())
            && task.getAgentEpoch() > killedEpochs.getOrDefault(task.getAgentId(), 0L)) {
          Optional<KilledProcess> kill = kill(task);
          if (kill.isPresent()) {
            return kill;
          }
          // The rest of the list is out of date by now.
          break;
        }
      }
      if (unfinished() == 0) {
        return Optional.empty();
      }
      Thread.sleep(5);
    }
    return Optional.empty();
  }

  /** Empty if the agent was done with all its tasks when it died: one more has to die then. */
  private Optional<KilledProcess> kill(Task task) throws IOException, InterruptedException {
    String victim = task.getAgentId();
    long pid = agents.pid(victim);
    long killedNanos = System.nanoTime();
    agents.kill(victim);
    killedEpochs.put(victim, task.getAgentEpoch());
    long outage = awaitServiceMillis(killedNanos);
    Optional<String> held =
        running(TaskFilter.newBuilder().setAgentId(victim)).stream().map(Task::getId).findFirst();
    agents.restart(victim);
    KilledProcess kill =
        new KilledProcess(KilledProcess.Kind.AGENT, victim, pid, held, since(killedNanos), outage);
    kills.add(kill);
    return held.map(id -> kill);
  }

  /** A write that is sent now; the time from the kill until it is answered. */
  private long awaitServiceMillis(long killedNanos) {
    CaxtonException.join(
        client
            .routes()
            .put(
                PutRouteRequest.newBuilder()
                    .setName("demo/probe")
                    .addTargets(RouteTarget.newBuilder().setQueue(FilesAgent.QUEUE))
                    .build()));
    return (System.nanoTime() - killedNanos) / 1_000_000;
  }

  private List<Task> running(TaskFilter.Builder filter) {
    return CaxtonException.join(
            client
                .tasks()
                .list(
                    ListTasksRequest.newBuilder()
                        .setFilter(
                            filter
                                .setQueue(FilesAgent.QUEUE)
                                .addStates(TaskState.TASK_STATE_RUNNING))
                        .setPage(Page.newBuilder().setSize(100))
                        .build()))
        .getTasksList();
  }

  private long unfinished() {
    Queue queue =
        CaxtonException.join(
                client.queues().get(FilesAgent.QUEUE, ReadOptions.getDefaultInstance()))
            .getQueue();
    return queue.getPendingTasks() + queue.getRunningTasks();
  }

  private long since(long nanos) {
    return (nanos - beganNanos) / 1_000_000;
  }
}
