package io.caxton.jepsen;

import java.util.List;

/**
 * Something that is done to real nodes.
 *
 * @param rings the alarms that it is made for
 * @param ends those of earlier faults that must fall silent by it
 */
record AlarmFault(Cause cause, List<String> rings, List<String> ends) {
  interface Cause {
    void run() throws Exception;
  }

  /**
   * Stories go on side by side. The faults of a round are caused in their order, and the next round
   * begins when all their alarms have rung.
   */
  record Story(String job, List<List<AlarmFault>> rounds) {}

  static AlarmFault fault(Cause cause, String... rings) {
    return new AlarmFault(cause, List.of(rings), List.of());
  }

  AlarmFault ending(String... alarms) {
    return new AlarmFault(cause, rings, List.of(alarms));
  }

  static List<String> alarms(List<AlarmFault> round) {
    return round.stream().flatMap(fault -> fault.rings().stream()).toList();
  }
}
