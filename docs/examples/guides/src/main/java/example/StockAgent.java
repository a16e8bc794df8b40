package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.durable.TypedState;
import io.caxton.client.durable.Workflow;
import java.util.Map;

/** Counts stock, with a typed state and typed events. */
public final class StockAgent {
  record Stock(Map<String, Long> units) {}

  sealed interface Change {}

  record Received(String item, long units) implements Change {}

  record Discontinued(String item) implements Change {}

  static final TypedState<Stock, Change> STOCK =
      TypedState.of("stock-1", Stock.class, Change.class, new Stock(Map.of()), StockAgent::apply);
  static final Workflow<Change, Void> CHANGE = Workflow.of("stock", Change.class, Void.class);

  static Stock apply(Stock stock, Change change) {
    switch (change) {
      case Received(String item, long units) -> stock.units().merge(item, units, Long::sum);
      case Discontinued(String item) -> stock.units().remove(item);
    }
    return stock;
  }

  static StatefulAgent<Stock> start(CaxtonClient client) {
    return StatefulAgent.builder(client, STOCK)
        .id("stock")
        .queues(CHANGE.name())
        .onTask(
            STOCK.taskHandler(
                CHANGE,
                (stock, change, step) -> {
                  step.event(change);
                  return null;
                }))
        .onMessage(
            STOCK.messageHandler(
                String.class,
                (stock, item, step) -> step.reply(stock.units().getOrDefault(item, 0L))))
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
