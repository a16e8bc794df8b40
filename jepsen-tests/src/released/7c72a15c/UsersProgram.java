import io.caxton.client.CaxtonClient;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.JsonName;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A user's program for the third release, with the features that this release added. It is compiled
 * against that release's classes and never changed. Its arguments are the addresses of a cluster
 * and an unused fleet. It exits with 0 if every check holds.
 */
public final class UsersProgram {
  record Money(@JsonName("in_cents") long cents) {}

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Workflow<String, Money> REFUND =
      Workflow.of("refund", String.class, Money.class);
  private static final KeyedAgent<Money> WALLET =
      KeyedAgent.of("wallet", Money.class, new Money(0));
  private static final KeyedMethod<Money, Money, Money> DEPOSIT =
      WALLET.method("deposit", Money.class, Money.class);
  private static final AtomicInteger CALLS = new AtomicInteger();

  private UsersProgram() {}

  public static void main(String[] arguments) throws Exception {
    try (CaxtonClient client =
            CaxtonClient.builder()
                .addresses(arguments[0].split(","))
                .fleet(arguments[1])
                .callTimeout(PATIENCE)
                .build();
        Worker worker =
            Worker.builder(client)
                .handle(REFUND, UsersProgram::refund)
                .handle(
                    DEPOSIT,
                    (run, state, amount) ->
                        state.update(old -> new Money(old.cents() + amount.cents())))
                .start()) {
      RunHandle<Money> refund = REFUND.submit(client, "refund-17", "ada");
      refund.signal("postage", new Money(5));
      refund.awaitQuestion("approval", PATIENCE);
      refund.answer("approval", "yes");
      check(refund.result(PATIENCE).cents() == 905, "the run resumes with its recorded results");
      check(refund.fork("deposit").result(PATIENCE).cents() == 1_810, "a fork deposits again");
      check(CALLS.get() == 2, "the step and the effect run once");
      byte[] json = Codec.json().encode(WALLET.state(client, "ada").orElseThrow(), Money.class);
      check(
          new String(json, StandardCharsets.UTF_8).equals("{\"in_cents\":1810}"),
          "the state is stored, and encoded with its field's name");
    }
  }

  private static Money refund(DurableRun run, String customer) {
    List<Money> prices =
        run.step(
            "prices",
            new TypeRef<List<Money>>() {},
            () -> List.of(new Money(900L * CALLS.incrementAndGet())));
    run.effect("notify", Integer.class, call -> CALLS.incrementAndGet());
    run.sleep("pause", Duration.ofMillis(10));
    Money total =
        new Money(
            prices.getFirst().cents() + run.signal("postage", "postage", Money.class).cents());
    check(run.approve("approval", "Refund?", total), "the answer arrives");
    return run.call("deposit", DEPOSIT.forKey(customer), total);
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }
}
