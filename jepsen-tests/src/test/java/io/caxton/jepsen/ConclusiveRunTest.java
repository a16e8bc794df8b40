package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.checker.Verdict.Answer;
import io.caxton.jepsen.disk.LoopDisk.FileSystem;
import io.caxton.jepsen.run.Check;
import io.caxton.jepsen.run.RunConfig;
import io.caxton.jepsen.run.RunResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

@Tag("jepsen")
class ConclusiveRunTest {
  private static final Check NO_FAULT = check("nemesis", Answer.UNKNOWN);
  private static final RunResult VALID = result(check("logs", Answer.VALID));

  @Test
  void shouldFailOnAnUnexplainedLogLineWithoutRepeatingTheRun() {
    assertThatThrownBy(
            () ->
                ConclusiveRun.of(
                    number -> number == 1 ? result(check("logs", Answer.INVALID)) : VALID))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("logs");
  }

  @Test
  void shouldNotLetAnInconclusiveCheckHideALaterFailure() {
    assertThatThrownBy(
            () -> ConclusiveRun.of(number -> result(NO_FAULT, check("workers", Answer.UNKNOWN))))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("workers");
  }

  @Test
  void shouldRepeatARunInWhichNoFaultTookEffect() throws InterruptedException {
    assertThat(ConclusiveRun.of(number -> number == 1 ? result(NO_FAULT) : VALID)).isSameAs(VALID);
  }

  @Test
  void shouldSkipWhenEveryRunIsInconclusive() {
    assertThatThrownBy(() -> ConclusiveRun.of(number -> result(NO_FAULT)))
        .isInstanceOf(TestAbortedException.class);
  }

  private static Check check(String name, Answer answer) {
    return new Check(
        name, false, new Verdict(answer, List.of("an example from ConclusiveRunTest"), Map.of()));
  }

  private static RunResult result(Check... checks) {
    RunConfig config =
        new RunConfig(
            "set",
            List.of("kill"),
            20,
            1,
            3,
            0,
            Path.of("run"),
            Optional.empty(),
            true,
            true,
            false,
            FileSystem.XFS);
    return new RunResult(config, List.of(checks), Map.of(), Map.of());
  }
}
