package io.caxton.state.task.read;

import io.caxton.state.check.Checks;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.text.Envelope;
import io.caxton.v1.Budget;
import io.caxton.v1.Question;
import io.caxton.v1.TaskGroup;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** How it stands with the question, group or budget that a task waits for. */
final class WaitWords {
  private WaitWords() {}

  /** To follow its name in a sentence. */
  static String of(FleetView fleet, String what) {
    String[] words = what.split(" ", 2);
    return switch (words[0]) {
      case "question" -> question(fleet.rows(FleetTable.QUESTIONS).get(words[1]));
      case "group" -> group(fleet.rows(FleetTable.GROUPS).get(words[1]));
      case "budget" -> budget(fleet.rows(FleetTable.BUDGETS).get(words[1]));
      default -> "";
    };
  }

  private static String question(Question question) {
    return (question.getDebtor().isEmpty() ? "" : ", addressed to " + question.getDebtor())
        + ": "
        + Checks.shown(Envelope.shown(question.getAsked().getText()));
  }

  private static String group(TaskGroup group) {
    return ": "
        + (group.getCompleted() + group.getFailed())
        + " of its "
        + group.getSize()
        + " tasks have finished";
  }

  private static String cap(Budget cap) {
    String question = cap.getCap().getQuestionId();
    return ", the spending cap of task "
        + cap.getCap().getTaskId()
        + amounts(cap)
        + (question.isEmpty() ? "" : "; question " + question + " asks a person for more");
  }

  private static String budget(Budget budget) {
    return budget != null && budget.hasCap() ? cap(budget) : amounts(budget);
  }

  private static String amounts(Budget budget) {
    return budget == null
        ? ", which does not exist yet"
        : ": of its limit of "
            + budget.getLimit()
            + ", "
            + budget.getSpent()
            + " are spent and "
            + budget.getReserved()
            + " reserved"
            + (budget.getPeriodEndWallMillis() == 0
                ? ""
                : "; it resets at " + time(budget.getPeriodEndWallMillis()));
  }

  static String time(long wallMillis) {
    return LocalDateTime.ofEpochSecond(wallMillis / 1_000, 0, ZoneOffset.UTC)
            .format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
        + "Z";
  }
}
