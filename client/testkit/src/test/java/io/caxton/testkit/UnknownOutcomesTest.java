package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.NewTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** However a handler treats an unknown outcome, the other system sees one idempotency key. */
class UnknownOutcomesTest extends RunTestBase {
  private static final EffectPolicy REPEAT = EffectPolicy.REPEAT;

  enum Handler {
    TASK,
    STATEFUL,
    MESSAGE
  }

  enum Nesting {
    NONE,
    NESTED,
    SWALLOWED,
    REPLACED,
    ASYNC,
    ASYNC_NOT_JOINED,
    IN_ASYNC,
    OWN_THREAD
  }

  enum Loss {
    POLICY_TIMEOUT,
    WRAPPED_TIMEOUT,
    RESET,
    THEN_UNREACHABLE,
    LOOK_UP_FAILS,
    ERROR
  }

  private static final class Payment {
    final Nesting nesting;
    final Loss loss;
    final Set<String> keys = ConcurrentHashMap.newKeySet();
    final AtomicInteger lookUps = new AtomicInteger();
    volatile boolean confirmed;

    Payment(Nesting nesting, Loss loss) {
      this.nesting = nesting;
      this.loss = loss;
    }

    ByteString handle(Run run) {
      ByteString result = ByteString.EMPTY;
      for (int round = 1; round <= 3 && result.isEmpty(); round++) {
        String key = "tool/" + round;
        result = swallowing(() -> tool(run, key));
      }
      return result;
    }

    ByteString tool(Run run, String key) {
      Supplier<ByteString> pay = () -> run.effect(key + ":pay", policy(), this::bank);
      return switch (nesting) {
        case NONE -> pay.get();
        case NESTED -> run.effect(key, a -> run.effect("inner", b -> pay.get()));
        case SWALLOWED -> run.effect(key, outer -> swallowing(pay));
        case REPLACED ->
            run.effect(
                key,
                outer ->
                    Optional.of(swallowing(pay))
                        .filter(paid -> !paid.isEmpty())
                        .orElseThrow(() -> new FinalFailure("not paid")));
        case ASYNC ->
            run.effect(
                key, outer -> swallowing(run.effectAsync("pay", policy(), this::bank)::join));
        case ASYNC_NOT_JOINED ->
            run.effect(
                key,
                outer -> {
                  run.effectAsync("pay", policy(), this::bank);
                  return bytes("paid");
                });
        case IN_ASYNC -> run.effectAsync(key, REPEAT, outer -> swallowing(pay)).join();
        case OWN_THREAD ->
            run.effect(
                key,
                outer ->
                    swallowing(
                        CompletableFuture.supplyAsync(pay, Thread::startVirtualThread)::join));
      };
    }

    EffectPolicy policy() {
      return switch (loss) {
        case POLICY_TIMEOUT -> REPEAT.timeout(Duration.ofMillis(keys.isEmpty() ? 500 : 60_000));
        case LOOK_UP_FAILS ->
            EffectPolicy.askOtherSide(
                effect -> {
                  if (lookUps.incrementAndGet() == 1) {
                    throw new IOException("unavailable");
                  }
                  return Optional.empty();
                });
        default -> REPEAT;
      };
    }

    ByteString bank(EffectCall.Try effect) throws Exception {
      boolean first = keys.isEmpty();
      keys.add(effect.idempotencyKey());
      if (first) {
        switch (loss) {
          case POLICY_TIMEOUT -> new CountDownLatch(1).await();
          case RESET -> throw new SocketException("Connection reset");
          case ERROR -> throw new StackOverflowError();
          default -> throw new UncheckedIOException(new SocketTimeoutException());
        }
      }
      if (loss == Loss.THEN_UNREACHABLE && effect.number() == 2) {
        throw new ConnectException();
      }
      confirmed = true;
      return bytes("paid");
    }
  }

  private static ByteString swallowing(Supplier<ByteString> work) {
    try {
      return work.get();
    } catch (RuntimeException | StackOverflowError any) {
      return ByteString.EMPTY;
    }
  }

  @ParameterizedTest
  @EnumSource(Handler.class)
  void shouldRepeatAnUnknownCallWithItsKey(Handler handler) {
    Map<String, Payment> payments = new TreeMap<>();
    for (Nesting nesting : Nesting.values()) {
      for (Loss loss : Loss.values()) {
        // Stateful agents handle one thing at a time, so they get a sample.
        if (handler == Handler.TASK || nesting.ordinal() % Loss.values().length == loss.ordinal()) {
          payments.put(nesting + "-" + loss, new Payment(nesting, loss));
        }
      }
    }
    agent("TASK", task -> payments.get(task.taskId()).handle(task.recorded()));
    closing(
        StatefulAgent.builder(client, StepMemory.CHATS)
            .id("stateful")
            .queues("STATEFUL")
            .onTask(
                (none, task) ->
                    new Step().result(payments.get(task.taskId()).handle(task.recorded())))
            .onMessage(
                (none, message, run) -> {
                  payments.get(message.getInReplyTo()).handle(run);
                  return new Step();
                })
            .start());

    for (String id : payments.keySet()) {
      NewTask.Builder task = retried(handler.name(), 10).setId(id);
      if (handler == Handler.MESSAGE) {
        client.tasks().cancel(submit(task.setOutcomeTo("stateful"))).join();
      } else {
        submit(task);
      }
    }

    payments.forEach(
        (id, payment) -> {
          if (handler != Handler.MESSAGE) {
            assertThat(result(id)).as(id).isEqualTo("paid");
          }
          soon().until(() -> payment.confirmed);
          assertThat(payment.keys).as(id).hasSize(1);
          // A nested effect is retried in place, so that the enclosing one is not repeated.
          if (handler != Handler.MESSAGE && payment.nesting == Nesting.NONE) {
            assertThat(ended(id).getFailures(0).getMessage()).as(id).contains("pay'");
          }
        });
    assertThat(
            client.runs().effects(ListEffectsRequest.getDefaultInstance()).join().getEffectsList())
        .allMatch(effect -> effect.getFailures() == 0);
  }

  @Test
  void shouldApplyTheInnerPolicyAfterTheEnclosingEffectTimedOut() {
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "tool",
                    REPEAT.timeout(Duration.ofSeconds(1)).tries(30, Duration.ZERO),
                    outer ->
                        task.recorded()
                            .effect(
                                "pay",
                                EffectPolicy.askOtherSide(effect -> Optional.of(bytes("found"))),
                                effect -> {
                                  if (calls.add("pay") && calls.size() == 1) {
                                    new CountDownLatch(1).await();
                                  }
                                  return bytes("paid again");
                                })));

    assertThat(result(submit(retried("q", 1)))).isEqualTo("found");
  }

  @Test
  void shouldPassARetryDelayThroughEffectsWithoutCountingAFailure() {
    agent(
        "q",
        task ->
            swallowing(
                () ->
                    task.recorded()
                        .effect(
                            "tool",
                            outer ->
                                task.recorded()
                                    .effect(
                                        "api",
                                        effect -> {
                                          if (effect.number() == 1) {
                                            throw new IllegalStateException(
                                                RetryAfter.release(Duration.ZERO, "rate limit"));
                                          }
                                          return bytes("done");
                                        }))));

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
  }
}
