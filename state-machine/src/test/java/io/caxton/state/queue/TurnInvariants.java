package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskKeys;
import io.caxton.state.order.TurnKeys;
import io.caxton.state.order.VersionedCapability;
import io.caxton.v1.StoredTurn;
import io.caxton.v1.Task;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the stored turns, and what each queue would grant, with its tasks. */
final class TurnInvariants {
  private TurnInvariants() {}

  static void check(Fleet fleet) {
    Map<String, StoredTurn> turns = fleet.table(FleetTable.TURNS).freeze();
    Set<String> needed = new HashSet<>();
    for (QueueState queue : FleetQueues.of(fleet).all()) {
      if (tasks(queue, TaskKeys.FAIR).findAny().isPresent()) {
        needed.addAll(check(queue, turns));
      }
    }
    assertThat(turns.keySet()).isSubsetOf(needed);
  }

  private static List<String> check(QueueState queue, Map<String, StoredTurn> turns) {
    Map<String, Task> heads = new HashMap<>();
    Stream.of(TaskKeys.PLAIN, TaskKeys.SPECIAL, TaskKeys.FAIR)
        .flatMap(index -> tasks(queue, index))
        .sorted(Comparator.comparingLong(Task::getOrder))
        .forEach(task -> heads.putIfAbsent(TurnKeys.id(task), task));
    List<Task> grantable =
        heads.values().stream()
            .filter(task -> !isAtLimit(queue, task))
            .sorted(
                Comparator.comparingInt(Task::getPriority)
                    .reversed()
                    .thenComparingLong(task -> turn(task, turns)))
            .toList();
    heads.forEach(
        (id, head) -> {
          if (!head.getFairnessKey().isEmpty()) {
            assertThat(turns.get(id).getFirstOrder()).as(id).isEqualTo(head.getOrder());
            assertThat(turns.get(id).getAtLimit()).as(id).isEqualTo(isAtLimit(queue, head));
          }
          String capability = VersionedCapability.of(head);
          assertThat(queue.hasReady(capability))
              .isEqualTo(
                  grantable.stream()
                      .anyMatch(task -> VersionedCapability.of(task).equals(capability)));
          assertThat(queue.ready.first(capability.isEmpty() ? Set.of() : Set.of(capability)))
              .isEqualTo(
                  grantable.stream()
                      .filter(
                          task -> List.of("", capability).contains(VersionedCapability.of(task)))
                      .findFirst()
                      .orElse(null));
        });
    return heads.values().stream().flatMap(TurnInvariants::allowedRows).toList();
  }

  /**
   * The rows of tasks without a key are kept for all priorities while their capability has such a
   * task.
   */
  private static Stream<String> allowedRows(Task head) {
    return IntStream.range(0, TaskKeys.PRIORITIES)
        .filter(priority -> priority == head.getPriority() || head.getFairnessKey().isEmpty())
        .mapToObj(priority -> TurnKeys.id(head.toBuilder().setPriority(priority).build()));
  }

  private static long turn(Task head, Map<String, StoredTurn> turns) {
    long stored = turns.getOrDefault(TurnKeys.id(head), StoredTurn.getDefaultInstance()).getTurn();
    return head.getFairnessKey().isEmpty() ? Math.max(stored, head.getOrder()) : stored;
  }

  private static boolean isAtLimit(QueueState queue, Task task) {
    String key = task.getFairnessKey();
    return !key.isEmpty()
        && tasks(queue, TaskKeys.GRANTED).map(Task::getFairnessKey).filter(key::equals).count()
            >= queue.policy().runningMaxPerKey();
  }

  private static Stream<Task> tasks(QueueState queue, char index) {
    return queue.fleet().tasks().freeze().scan(TaskKeys.inQueue(index, queue.name()).build());
  }
}
