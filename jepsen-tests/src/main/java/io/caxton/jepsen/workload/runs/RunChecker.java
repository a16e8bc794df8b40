package io.caxton.jepsen.workload.runs;

import io.caxton.jepsen.checker.Findings;
import io.caxton.jepsen.checker.KeyedChecker;
import io.caxton.jepsen.history.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** The promises of runs, task by task. */
public final class RunChecker implements KeyedChecker {
  static final int BUDGET = 20;

  @Override
  public String name() {
    return "runs";
  }

  @Override
  public void check(String key, List<Operation> all, Findings findings) {
    List<Object> calls = values(all, "call");
    List<Object> answers = values(all, "answer");
    Set<Object> heard = new HashSet<>(values(all, "heard"));
    heard.addAll(answers);
    BiConsumer<Boolean, String> require =
        (holds, otherwise) -> {
          if (!holds) {
            findings.anomaly(key + ": " + otherwise);
          }
        };
    if (key.equals("budget")) {
      require.accept(
          calls.size() <= BUDGET, calls.size() + " calls were paid from a budget of " + BUDGET);
      return;
    }
    require.accept(Set.copyOf(calls).size() == calls.size(), "one try was made twice: " + calls);
    List<Object> payments = values(all, "pay");
    require.accept(
        Set.copyOf(payments).size() <= 1,
        "the bank saw more than one idempotency key for one payment: " + payments);
    if (payments.size() > 1) {
      findings.count("payments_repeated");
    }
    for (Object recorded : values(all, "recorded").stream().distinct().toList()) {
      require.accept(
          calls.contains(recorded) && calls.stream().noneMatch(call -> isLaterTry(call, recorded)),
          recorded + " was recorded, and the calls were " + calls);
    }
    require.accept(
        answers.size() <= 1 && heard.size() <= 1, "more than one answer counts: " + heard);
    require.accept(
        values(all, "left").stream().allMatch(left -> left.equals(0L)),
        "a group was decided and left tasks unfinished");
    Optional<Operation> ended = all.stream().filter(op -> op.is("end") && op.ok()).findFirst();
    if (ended.isEmpty()) {
      if (!values(all, "submit").isEmpty()) {
        findings.undecided("without_final_read", key);
      }
      return;
    }
    Operation end = ended.get();
    long unknowns = (Long) end.out("unknowns");
    findings.count("ended");
    findings.add("unknowns", unknowns);
    require.accept(!end.out("result").equals(""), "it never completed");
    require.accept(
        end.out("outcomes").equals(1L), "its asker has " + end.out("outcomes") + " outcomes");
    require.accept(
        end.out("said").equals(end.out("result")), "its parts are not its result: " + end);
    require.accept(
        calls.size() <= RunHandler.EFFECTS + unknowns,
        "calls were repeated that are not listed as unknown: " + calls);
  }

  /** Both as effect/try. */
  private static boolean isLaterTry(Object call, Object recorded) {
    String[] one = call.toString().split("/");
    String[] other = recorded.toString().split("/");
    return one[0].equals(other[0]) && Integer.parseInt(one[1]) > Integer.parseInt(other[1]);
  }

  private static List<Object> values(List<Operation> all, String f) {
    return all.stream().filter(op -> op.is(f) && op.ok()).map(Operation::output).toList();
  }
}
