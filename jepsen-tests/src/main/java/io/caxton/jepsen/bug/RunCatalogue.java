package io.caxton.jepsen.bug;

import io.caxton.v1.Budget;
import io.caxton.v1.Part;
import io.caxton.v1.StoredRun;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.asm.Advice;

/** Seeded bugs of effects, questions, groups, parts and budgets. */
// What is assigned to a parameter here, the altered method returns.
@SuppressWarnings("UnusedVariable")
final class RunCatalogue {
  static final List<Catalogue.Entry> ENTRIES =
      List.of(
          bug(
              "effect-repeated",
              "an effect with a recorded result can start again",
              "run.EffectStore",
              "mayBegin",
              2,
              Always.class),
          bug(
              "second-answer",
              "a second answer to a question is accepted",
              "question.QuestionChecks",
              "closed",
              1,
              NeverRefused.class),
          bug(
              "outcome-lost",
              "some task outcomes never reach the agent that requested them",
              "conversation.OutcomeMail",
              "send",
              5,
              SometimesToNobody.class),
          bug(
              "rest-runs-on",
              "a decided task group does not cancel its remaining tasks",
              "group.GroupStore",
              "cancelRest",
              2,
              Skipped.class),
          bug(
              "parts-pile-up",
              "a new attempt appends to the previous attempt's streamed output",
              "run.RunParts",
              "append",
              2,
              Appended.class),
          bug(
              "budget-forgets",
              "spending does not reduce the remaining budget",
              "budget.BudgetStore",
              "free",
              1,
              Roomy.class));

  private RunCatalogue() {}

  private static Catalogue.Entry bug(
      String name, String description, String type, String method, int arguments, Class<?> advice) {
    return new Catalogue.Entry(
        new SeededBug(name, description, 24, "runs", List.of("pause"), 10),
        List.of(new Patch("io.caxton.state." + type, method, arguments, advice)));
  }

  static final class Always {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) boolean yes) {
      yes = true;
    }
  }

  static final class NeverRefused {
    @Advice.OnMethodExit
    static void exit(@Advice.Return(readOnly = false) Optional<?> refusal) {
      refusal = Optional.empty();
    }
  }

  static final class SometimesToNobody {
    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(value = 1, readOnly = false) String agentId,
        @Advice.Argument(3) String about) {
      agentId = about.endsWith("3") ? "" : agentId;
    }
  }

  static final class Skipped {
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter() {
      return true;
    }
  }

  static final class Appended {
    @Advice.OnMethodEnter
    static void enter(
        @Advice.Argument(0) StoredRun.Builder run, @Advice.Argument(1) Part.Builder part) {
      part.setOffsetBytes(run.getTextBytes());
    }
  }

  static final class Roomy {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Budget budget, @Advice.Return(readOnly = false) long free) {
      free += budget.getSpent();
    }
  }
}
