package io.caxton.state.queue;

import io.caxton.v1.Agent;
import io.caxton.v1.Task;
import java.util.HashMap;
import java.util.Map;

/**
 * How much of each worker process is taken by runs that may crash it. A run in a group of n takes
 * one nth.
 */
public final class RunningSuspects {
  public static final int GROUP_MAX = 1 << 20;

  private final Map<String, Long> taken = new HashMap<>();

  /** The agents of one process die together. */
  public static String process(Agent agent) {
    return agent.getInstance().isEmpty() ? agent.getId() : agent.getInstance();
  }

  public boolean admits(Agent agent, Task task) {
    return !task.hasSuspicion()
        || taken.getOrDefault(process(agent), 0L) + share(task) <= GROUP_MAX;
  }

  void count(Task granted, int more) {
    if (granted.hasSuspicion()) {
      taken.merge(granted.getSuspicion().getProcess(), more * share(granted), Long::sum);
      taken.remove(granted.getSuspicion().getProcess(), 0L);
    }
  }

  private static long share(Task task) {
    return GROUP_MAX / task.getSuspicion().getGroupMax();
  }
}
