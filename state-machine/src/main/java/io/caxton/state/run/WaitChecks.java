package io.caxton.state.run;

import io.caxton.state.check.Checks;
import io.caxton.state.check.NewQuestionChecks;
import io.caxton.state.check.Path;
import io.caxton.state.check.WallTimes;
import io.caxton.state.task.TaskChecks;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewTask;
import io.caxton.v1.RunItem;
import io.caxton.v1.StartSleep;

/** Validates the items that {@link WaitItems} applies. */
final class WaitChecks {
  static final long YEAR_MILLIS = 31_536_000_000L;
  static final long WAIT_MILLIS_MAX = 36_525 * 86_400_000L;
  // The end of the year 9999.
  private static final long WALL_MILLIS_MAX = 253_402_300_799_999L;
  private static final int CLEANUP_BYTES_MAX = 64 << 10;

  private WaitChecks() {}

  static void action(Checks checks, Path path, RunItem item) {
    switch (item.getActionCase()) {
      case SLEEP -> sleep(checks, path.in("sleep"), item.getSleep());
      case RECEIVE -> {
        RunChecks.key(checks, path.in("receive"), "name", item.getReceive().getName());
        checks.range(
            path.in("receive"),
            "timeout_millis",
            item.getReceive().getTimeoutMillis(),
            0,
            WAIT_MILLIS_MAX);
      }
      case CHILD -> child(checks, path.in("child").in("task"), item.getChild().getTask());
      case QUESTION -> NewQuestionChecks.question(checks, path.in("question"), item.getQuestion());
      case JOIN -> join(checks, path.in("join"), item.getJoin());
      case CLEANUP -> {
        checks.contentMax(
            path.in("cleanup"), "payload", item.getCleanup().getPayload(), CLEANUP_BYTES_MAX);
        TaskChecks.compensation(checks, path.in("cleanup"), item.getCleanup());
      }
      default -> {
        if (item.hasCancel() && !item.getCancel()) {
          checks.fail(path, "cancel", "false", "it must be true");
        } else if (item.getActionCase() == RunItem.ActionCase.ACTION_NOT_SET
            && !item.hasAwaits()
            && !item.getWait()
            && !item.getPoll()) {
          checks.fail(path, "action", "not given", "this field is required");
        }
      }
    }
  }

  static void combination(Checks checks, Path path, RunItem item) {
    boolean awaitable =
        switch (item.getActionCase()) {
          case SLEEP, RECEIVE, CHILD, QUESTION, JOIN, ACTION_NOT_SET -> true;
          default -> false;
        };
    if (item.getWait() && item.getPoll()) {
      checks.fail(path, "poll", "true", "set either it or wait, not both");
    }
    if ((item.getWait() || item.getPoll()) && !awaitable) {
      checks.fail(
          path,
          item.getWait() ? "wait" : "poll",
          "true",
          "it applies only to sleep, receive, child, question and join");
    }
    if (item.hasMessage() && (item.hasReceive() || item.hasCleanup())) {
      checks.fail(
          path, "message", "given", "only a task can receive signals or register a cleanup");
    }
  }

  private static void sleep(Checks checks, Path path, StartSleep sleep) {
    long until = sleep.getUntilWallMillis();
    checks.range(path, "millis", sleep.getMillis(), 0, WAIT_MILLIS_MAX);
    WallTimes.check(checks, path, "until_wall_millis", until);
    checks.range(path, "until_wall_millis", until, 0, WALL_MILLIS_MAX);
    if (until != 0 && sleep.getMillis() != 0) {
      checks.fail(
          path, "until_wall_millis", Long.toString(until), "set either it or millis, not both");
    }
  }

  private static void child(Checks checks, Path path, NewTask task) {
    if (!task.getId().isEmpty()) {
      checks.fail(
          path,
          "id",
          Checks.shown(task.getId()),
          "leave it empty, because the server names a child after its key");
    }
    TaskChecks.newTask(checks, path, task);
  }

  private static void join(Checks checks, Path path, JoinEntries join) {
    if (join.getKeysCount() == 0) {
      checks.fail(path, "keys", "empty", "a join needs at least one key");
    }
    checks.countMax(path, "keys", join.getKeysCount(), RunStore.ENTRIES_MAX);
    for (int i = 0; i < join.getKeysCount() && !checks.failed(); i++) {
      RunChecks.key(checks, path, "keys[" + i + "]", join.getKeys(i));
    }
  }
}
