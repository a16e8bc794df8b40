package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A resumed call of a keyed agent meets the state that later calls have left. */
class ResumedKeyedCallTest extends WorkflowTestBase {
  private final AtomicBoolean down = new AtomicBoolean(true);

  private static String transfer(DurableRun run, boolean asks, int cents) {
    return !asks || run.approve("ok", "Pay?", cents)
        ? run.call("transfer", CHILD, "cents " + cents)
        : "declined";
  }

  private String pay(DurableRun run, String cents) {
    return run.effect(
        "pay",
        String.class,
        call -> {
          if (down.get()) {
            throw new FinalFailure("down");
          }
          return cents;
        });
  }

  @ParameterizedTest
  @CsvSource({"false,false,1", "true,false,1", "true,true,1", "true,true,0"})
  void shouldFailOnlyIfItsChildHasAnOutdatedInput(boolean asks, boolean nested, int added)
      throws Exception {
    var debts = KeyedAgent.of("debts", int[].class, new int[] {3, 0});
    var add = debts.method("add", Void.class, Integer.class);
    var settle = debts.method("settle", Void.class, String.class);
    serve(CHILD, this::pay);
    closing(
        Worker.builder(client)
            .handle(add, (run, state, none) -> ++state.get()[1 - added])
            .handle(
                settle,
                (run, state, none) -> {
                  int cents = state.get()[0];
                  return nested
                      ? run.effect("tool", String.class, call -> transfer(run, asks, cents))
                      : transfer(run, asks, cents);
                })
            .start());
    RunHandle<String> handle = settle.forKey("ann").submit(client, null);
    if (asks) {
      handle.awaitQuestion(nested ? "tool/ok" : "ok", PATIENCE).answer("yes");
    }
    assertFailsOnce(handle, "down");
    add.forKey("ann").submit(client, null).result(PATIENCE);
    down.set(false);
    handle.resume();
    if (added == 0) {
      assertThat(handle.result(PATIENCE)).isEqualTo("cents 3");
    } else {
      assertThatThrownBy(() -> handle.result(PATIENCE))
          .hasMessageContainingAll("transfer'", "changed the agent's state");
    }
  }

  @Test
  void shouldNotAskAgainAfterACallHasFollowedARefusal() throws Exception {
    var debts = KeyedAgent.of("debts", int[].class, new int[] {3});
    var add = debts.method("add", Void.class, Integer.class);
    var settle = debts.method("settle", Void.class, String.class);
    closing(
        Worker.builder(client)
            .handle(add, (run, state, none) -> ++state.get()[0])
            .handle(
                settle,
                (run, state, none) -> {
                  boolean inCash = run.approve("ok", "Pay in cash?", state.get()[0]);
                  return pay(
                      run, run.effect(inCash ? "cash" : "voucher", String.class, call -> "3"));
                })
            .start());
    RunHandle<String> handle = settle.forKey("ann").submit(client, null);
    handle.awaitQuestion("ok", PATIENCE).answer("no");
    assertFailsOnce(handle, "down");
    add.forKey("ann").submit(client, null).result(PATIENCE);
    handle.resume();
    assertThatThrownBy(() -> handle.result(PATIENCE))
        .hasMessageContaining("'voucher' has followed an answer to 'ok'");
  }
}
