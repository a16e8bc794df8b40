package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which failures a redrive or resume repeats. */
class LangChain4jRedriveTest extends LangChain4jTestBase {
  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "true,true"})
  void shouldRetryAConversationAfterAnotherHasContinued(boolean nested, boolean otherNested) {
    var failing = new LangChain4jProgram("pay:1", "!", "=one");
    var other = new LangChain4jProgram("custom", "pay:2", "=two");
    var started = new CompletableFuture<String>();
    var failed = new CompletableFuture<String>();
    other.custom =
        () -> {
          started.complete("");
          return failed.join();
        };
    ExecutorService threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    agent(
        "q",
        task -> {
          var run = task.recorded();
          var first =
              threads.submit(
                  () -> within(run, otherNested, "a", () -> other.converse(run, "other")));
          var second =
              threads.submit(
                  () -> {
                    started.join();
                    try {
                      return within(run, nested, "b", () -> failing.converse(run, "failing"));
                    } finally {
                      failed.complete("ok");
                    }
                  });
          return first.get().concat(second.get());
        });

    String id = submit(task("q", ""));
    retry(id, nested ? "b" : "failing/2");

    assertThat(result(id)).isEqualTo("twoone");
    assertThat(failing.log).containsOnlyOnce("paid 1");
    assertThat(other.log).containsOnlyOnce("paid 2");
  }

  @Test
  void shouldNotRedriveAFailureThatTheModelHasSeen() {
    LangChain4jProgram program = new LangChain4jProgram("broken", "pay:1");
    agent(
        "q",
        task -> {
          count(program.recorded(task.recorded()));
          throw new FinalFailure("a later step failed");
        });

    ended(redrive(submit(task("q", ""))));

    assertThat(program.log).containsOnlyOnce("broken", "paid 1");
  }

  @ParameterizedTest
  @CsvSource({
    "same thread,false",
    "other thread,false",
    "effect,false",
    "same thread,true",
    "other thread,true",
    "effect,true"
  })
  void shouldRepeatAModelFailureThatAFallbackHandledOnlyOnRequest(String place, boolean nested) {
    var primary = new LangChain4jProgram("!", "pay:1");
    var fallback = new LangChain4jProgram("pay:1");
    ExecutorService threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          Callable<String> recover = () -> fallback.converse(run, "fallback");
          Callable<String> ask =
              () -> {
                try {
                  return primary.converse(run, "primary");
                } catch (EffectFailed failed) {
                  return switch (place) {
                    case "same thread" -> recover.call();
                    case "other thread" -> threads.submit(recover).get();
                    default ->
                        threads
                            .submit(
                                () ->
                                    run.textEffect(
                                        "recover", EffectPolicy.REPEAT, effect -> recover.call()))
                            .get();
                  };
                }
              };
          return within(
              run,
              nested,
              "outer",
              () -> {
                called(nested ? ask.call() : threads.submit(ask).get());
                throw new FinalFailure("a later step failed");
              });
        });

    String id = redrive(submit(task("q", "")));
    ended(id);

    assertThat(primary.responses).hasValue(1);
    assertThat(fallback.log).containsOnlyOnce("paid 1");
    assertThat(calls).containsExactly("7", "7");

    retry(id, (nested ? "outer/" : "") + "primary/1");

    ended(id);
    assertThat(primary.responses).hasValueGreaterThan(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRepeatAHandledFailureThatAnOperatorNames(boolean nested) {
    var program = new LangChain4jProgram("broken");
    agent(
        "q",
        task ->
            within(
                task.recorded(),
                nested,
                "a",
                () -> {
                  count(program.recorded(task.recorded()));
                  throw new FinalFailure("a later step failed");
                }));
    String id = submit(task("q", ""));

    retry(id, (nested ? "a/" : "") + "tool/broken/1");

    ended(id);
    assertThat(program.log).filteredOn("broken"::equals).hasSize(2);
  }

  private static ByteString within(Run run, boolean nested, String key, Callable<String> work)
      throws Exception {
    return nested ? run.effect(key, effect -> bytes(work.call())) : bytes(work.call());
  }
}
