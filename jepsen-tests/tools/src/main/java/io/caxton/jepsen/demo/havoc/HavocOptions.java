package io.caxton.jepsen.demo.havoc;

/** What a demo of many agents under havoc is told. */
public record HavocOptions(int agents, int seconds, int perSecond, long seed, boolean keep) {
  /** Agents in one process. */
  private static final int AGENTS_PER_HOST = 40;

  private static final int HOSTS_MIN = 2;

  public int hosts() {
    return Math.min(agents, Math.max(HOSTS_MIN, (agents + AGENTS_PER_HOST - 1) / AGENTS_PER_HOST));
  }

  public static String agentId(int number) {
    return "soak-" + number;
  }

  /** The process that has this agent, from 0. */
  public int hostOf(int agent) {
    return agent % hosts();
  }
}
