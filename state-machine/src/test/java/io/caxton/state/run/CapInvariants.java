package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.budget.Reservation;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.question.QuestionStore;
import io.caxton.v1.Budget;
import io.caxton.v1.Question;
import io.caxton.v1.SpendingCap;
import io.caxton.v1.StoredWait;
import java.util.List;
import java.util.stream.Collectors;

/** Caps live as long as their tasks, and no task waits for one in vain. */
final class CapInvariants {
  private CapInvariants() {}

  static void check(FleetView fleet) {
    List<Budget> caps =
        fleet.rows(FleetTable.BUDGETS).values().stream().filter(Budget::hasCap).toList();
    assertThat(
            caps.stream().collect(Collectors.toMap(Budget::getKey, cap -> cap.getCap().getTasks())))
        .isEqualTo(
            fleet.rows(FleetTable.TASKS).values().stream()
                .flatMap(task -> task.getCapsList().stream())
                .collect(Collectors.groupingBy(SpendingCap::getKey, Collectors.counting())));
    assertThat(
            fleet.rows(FleetTable.QUESTIONS).values().stream()
                .filter(each -> QuestionStore.isOpen(each) && !each.getCap().isEmpty())
                .map(Question::getId))
        .containsExactlyInAnyOrderElementsOf(
            caps.stream()
                .map(cap -> cap.getCap().getQuestionId())
                .filter(id -> !id.isEmpty())
                .toList());
    List<String> waits =
        fleet.rows(FleetTable.WAITS).values().stream().map(StoredWait::getWhat).toList();
    for (Budget cap : caps) {
      assertThat(cap.getSpent() + cap.getReserved()).isLessThanOrEqualTo(cap.getLimit());
      assertThat(
              fleet.rows(FleetTable.EFFECTS).values().stream()
                  .flatMap(entry -> Reservation.ofIntent(entry).capped().stream())
                  .filter(share -> share.getEstimated() && share.getKey().equals(cap.getKey())))
          .hasSize(cap.getCap().getEstimates());
      if (cap.getReserved() == 0
          && cap.getLookWallMillis() == 0
          && cap.getCap().getQuestionId().isEmpty()) {
        assertThat(waits).doesNotContain("budget " + cap.getKey() + " " + cap.getUnit());
      }
    }
  }
}
