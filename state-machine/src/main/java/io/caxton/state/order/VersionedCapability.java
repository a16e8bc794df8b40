package io.caxton.state.order;

import io.caxton.v1.Agent;
import io.caxton.v1.Task;
import java.util.Set;
import java.util.TreeSet;

/** Makes a run's version part of the capability under which it is indexed and claimed. */
public final class VersionedCapability {
  /** No capability or version contains it. */
  private static final char SEPARATOR = '@';

  private VersionedCapability() {}

  public static String of(Task task) {
    return task.getVersion().isEmpty()
        ? task.getCapability()
        : task.getCapability() + SEPARATOR + task.getVersion();
  }

  /** Adds what the agent's version lets it claim. */
  public static Set<String> offered(Agent agent, Set<String> capabilities) {
    if (agent.getVersion().isEmpty()) {
      return capabilities;
    }
    Set<String> all = new TreeSet<>(capabilities);
    all.add(SEPARATOR + agent.getVersion());
    capabilities.forEach(name -> all.add(name + SEPARATOR + agent.getVersion()));
    return all;
  }

  public static boolean isPinned(String capability) {
    return capability.indexOf(SEPARATOR) >= 0;
  }
}
