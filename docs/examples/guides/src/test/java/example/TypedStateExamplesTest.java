package example;

import static example.WalletAgent.CLOSE;
import static example.WalletAgent.DEPOSIT;
import static example.WalletAgent.WALLET;
import static org.assertj.core.api.Assertions.assertThat;

import example.WalletAgent.Amount;
import example.WalletAgent.Wallet;
import io.caxton.client.durable.RunHandle;
import io.caxton.v1.Label;
import io.caxton.v1.ListTasksRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TypedStateExamplesTest extends ExampleTestBase {
  @Test
  void shouldKeepAWalletUntilItIsClosed() throws Exception {
    closing(WalletAgent.start(client));

    Wallet wallet = DEPOSIT.call(client, "user@example.com", new Amount(900));
    Optional<Wallet> stored = WALLET.state(client, "user@example.com");
    RunHandle<Boolean> close = CLOSE.forKey("user@example.com").submit(client, "close-17", null);

    assertThat(stored).contains(wallet).contains(new Wallet(900));
    close.awaitQuestion("approve", Duration.ofSeconds(60)).answer("yes", "operator");
    assertThat(close.result()).isTrue();
    assertThat(WALLET.state(client, "user@example.com")).isEmpty();
  }

  @Test
  void shouldKeepStockAcrossARestart() {
    try (var agent = StockAgent.start(client)) {
      StockAgent.CHANGE.submit(client, new StockAgent.Received("pen", 3)).result();
    }
    try (var agent = StockAgent.start(client)) {
      assertThat(agent.read(Object::toString)).isEqualTo("Stock[units={pen=3}]");
    }
  }

  @Test
  void shouldEraseOnlyOneCustomer() {
    for (String customer : List.of("17", "170")) {
      submit(
          task("orders", "")
              .setId(customer)
              .addLabels(Label.newBuilder().setKey("customer").setValue(customer)));
    }
    EraseCustomer.main(new String[] {caxton.address()});
    assertThat(client.tasks().list(ListTasksRequest.getDefaultInstance()).join().getTasksList())
        .map(task -> task.getId())
        .containsExactly("170");
  }
}
