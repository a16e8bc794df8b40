package io.caxton.jepsen.bug;

import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Signal;
import java.util.List;
import net.bytebuddy.asm.Advice;

/** Seeded bugs of steps, signals, sleeps and races. */
// The patched method sees what the advice assigns to a parameter.
@SuppressWarnings("UnusedVariable")
final class WorkflowCatalogue {
  static final List<Catalogue.Entry> ENTRIES =
      List.of(
          bug(
              "step-forgotten",
              "a run's history sometimes shows a recorded step as unfinished",
              new Patch("io.caxton.state.run.RunReads", "current", 3, StepUnfinished.class)),
          bug(
              "signal-twice",
              "a signal that is sent again with the same id is delivered again",
              new Patch("io.caxton.state.run.SignalStore", "add", 3, IdDropped.class)),
          bug(
              "sleep-ends-early",
              "a sleep ends half a second before its time",
              new Patch("io.caxton.state.run.WaitEvaluation", "ready", 1, DueEarly.class)),
          bug(
              "race-changes-winner",
              "a run's history sometimes names the last member of a race as its winner",
              new Patch("io.caxton.state.run.RunReads", "current", 3, LastMemberWins.class)));

  private WorkflowCatalogue() {}

  private static Catalogue.Entry bug(String name, String description, Patch patch) {
    return new Catalogue.Entry(
        new SeededBug(name, description, 26, "workflows", List.of("pause"), 10), List.of(patch));
  }

  static final class StepUnfinished {
    @Advice.OnMethodExit
    static void exit(@Advice.Return RecordedEffect.Builder entry) {
      if (entry.getKind() == EntryKind.ENTRY_KIND_STEP && Counts.everyTenth()) {
        entry.setState(EffectState.EFFECT_STATE_UNKNOWN);
      }
    }
  }

  static final class IdDropped {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 2, readOnly = false) Signal signal) {
      if (signal.getName().equals("item")) {
        signal = signal.toBuilder().clearId().build();
      }
    }
  }

  static final class DueEarly {
    @Advice.OnMethodEnter
    static void enter(@Advice.Argument(value = 0, readOnly = false) RecordedEffect entry) {
      if (entry.getKind() == EntryKind.ENTRY_KIND_SLEEP) {
        entry = entry.toBuilder().setDueWallMillis(entry.getDueWallMillis() - 500).build();
      }
    }
  }

  static final class LastMemberWins {
    @Advice.OnMethodExit
    static void exit(@Advice.Return RecordedEffect.Builder entry) {
      if (!entry.getWinner().isEmpty() && Counts.everyTenth()) {
        entry.setWinner(entry.getMembers(entry.getMembersCount() - 1));
      }
    }
  }
}
