package io.caxton.jepsen.bench.capacity;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Numbers the calls to keyed agents. Each agent gets one call, every tenth a second one
 * immediately, and some a third much later, when they have been idle.
 */
record KeyedCalls(int agents) {
  private static final int CALLS_PER_AGENT = 3;
  private static final int REPEAT_EVERY = 10;
  private static final String KEY_PREFIX = "user-";

  /** The calls that are submitted together with this agent's first call. */
  static IntStream submittedWith(int agent) {
    return IntStream.range(0, agent % REPEAT_EVERY == 0 ? CALLS_PER_AGENT : 1)
        .map(offset -> CALLS_PER_AGENT * agent + offset);
  }

  static int target(int call) {
    int agent = call / CALLS_PER_AGENT;
    return call % CALLS_PER_AGENT == CALLS_PER_AGENT - 1 ? agent / 2 : agent;
  }

  static String key(int agent) {
    return KEY_PREFIX + agent;
  }

  static int agent(String key) {
    return Integer.parseInt(key.substring(KEY_PREFIX.length()));
  }

  long total() {
    return agents + (CALLS_PER_AGENT - 1L) * Math.ceilDiv(agents, REPEAT_EVERY);
  }

  /** The calls that the agent must have handled, in order. */
  List<Integer> expected(int agent) {
    return IntStream.of(agent, 2 * agent)
        .distinct()
        .filter(other -> other < agents)
        .flatMap(KeyedCalls::submittedWith)
        .filter(call -> target(call) == agent)
        .boxed()
        .toList();
  }
}
