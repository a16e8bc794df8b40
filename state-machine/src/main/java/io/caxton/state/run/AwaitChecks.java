package io.caxton.state.run;

import io.caxton.state.check.Checks;
import io.caxton.state.check.Path;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.Suspend;

/** Validates the parts of an item that concern the handler's invocation instead of one entry. */
final class AwaitChecks {
  private static final int REASON_BYTES_MAX = 256;

  private AwaitChecks() {}

  static void item(Checks checks, Path path, RunItem item, boolean late) {
    if (late && (item.hasMessage() || !(item.hasEnd() || item.hasStep() || item.hasPart()))) {
      checks.fail(
          Path.ROOT, "late", "true", "it applies only to end, step and part items of tasks");
    }
    if (item.hasUnread() && !item.getUnread()) {
      checks.fail(path, "unread", "false", "it must be true");
    }
    if (item.hasResume()) {
      resume(checks, path.in("resume"), item.getResume());
    }
    if (item.hasAwaits()) {
      boolean combines =
          switch (item.getActionCase()) {
            case SLEEP, RECEIVE, CHILD, QUESTION, JOIN, CLEANUP, CANCEL, UNREAD, ACTION_NOT_SET ->
                true;
            default -> false;
          };
      if (!combines || item.getWait() || item.getPoll()) {
        checks.fail(
            path,
            "awaits",
            "given",
            "it can only follow an action that starts or cancels a wait, without wait and poll");
      }
      awaits(checks, path.in("awaits"), item.getAwaits(), item.hasMessage());
    }
  }

  private static void resume(Checks checks, Path path, ResumeRun resume) {
    checks.range(path, "seen", resume.getSeen(), 0, Integer.MAX_VALUE);
    checks.range(path, "delay_millis", resume.getDelayMillis(), 0, WaitChecks.WAIT_MILLIS_MAX);
    if (resume.getClaim() && resume.getDelayMillis() != 0) {
      checks.fail(path, "claim", "true", "set either it or delay_millis, not both");
    }
  }

  private static void awaits(Checks checks, Path path, AwaitOutcomes awaits, boolean ofMessage) {
    checks.range(path, "seen", awaits.getSeen(), 0, Integer.MAX_VALUE);
    checks.countMax(path, "keys", awaits.getKeysCount(), RunStore.ENTRIES_MAX);
    for (int i = 0; i < awaits.getKeysCount() && !checks.failed(); i++) {
      RunChecks.key(checks, path, "keys[" + i + "]", awaits.getKeys(i));
    }
    Suspend suspend = awaits.getSuspend();
    boolean neverWakes =
        awaits.hasSuspend() && !awaits.getBlocked() && suspend.getWakeMillis() == 0;
    if (awaits.getKeysCount() == 0 && (awaits.getMore() || neverWakes)) {
      checks.fail(
          path,
          "keys",
          "empty",
          "more needs a key, and suspend needs a key, blocked or wake_millis");
    }
    Path terms = path.in("suspend");
    checks.range(
        terms, "provisional_millis", suspend.getProvisionalMillis(), 0, WaitChecks.WAIT_MILLIS_MAX);
    checks.range(terms, "wake_millis", suspend.getWakeMillis(), 0, WaitChecks.WAIT_MILLIS_MAX);
    checks.textMax(terms, "reason", suspend.getReason(), REASON_BYTES_MAX);
    if (suspend.getExclusive() && !suspend.getCached()) {
      checks.fail(terms, "exclusive", "true", "it requires cached");
    }
    if (suspend.getPrompt() && !suspend.getCached()) {
      checks.fail(terms, "prompt", "true", "it requires cached");
    }
    if (ofMessage && (suspend.getCached() || suspend.getProvisionalMillis() != 0)) {
      checks.fail(path, "suspend", "cached or provisional", "that applies only to tasks");
    }
  }
}
