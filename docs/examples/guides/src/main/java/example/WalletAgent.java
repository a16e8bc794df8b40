package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.Worker;

/** Keeps one wallet for each user. */
public final class WalletAgent {
  record Wallet(long cents) {}

  record Amount(long cents) {}

  static final KeyedAgent<Wallet> WALLET = KeyedAgent.of("wallet", Wallet.class, new Wallet(0));
  static final KeyedMethod<Wallet, Amount, Wallet> DEPOSIT =
      WALLET.method("deposit", Amount.class, Wallet.class);
  static final KeyedMethod<Wallet, Void, Boolean> CLOSE =
      WALLET.method("close", Void.class, Boolean.class);

  static Worker start(CaxtonClient client) {
    return Worker.builder(client)
        .declareOptions()
        .handle(
            DEPOSIT,
            (run, state, amount) -> state.update(old -> new Wallet(old.cents() + amount.cents())))
        .handle(
            CLOSE,
            (run, state, nothing) -> {
              boolean approved = run.approve("approve", "Close " + state.key() + "?", state.get());
              if (approved) {
                state.clear();
              }
              return approved;
            })
        .start();
  }

  public static void main(String[] addresses) {
    start(CaxtonClient.builder().addresses(addresses).build());
  }
}
