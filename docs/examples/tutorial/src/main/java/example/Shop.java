package example;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Stand-ins for an order database and a bank. */
final class Shop {
  record Order(String id, int cents) {}

  static final Set<String> PAYMENTS = ConcurrentHashMap.newKeySet();

  static Order load(String id) {
    System.out.println("Loading order " + id);
    return new Order(id, 900);
  }

  /** A real bank uses the idempotency key to drop duplicates. */
  static String refund(Order order, String idempotencyKey) {
    if (PAYMENTS.add(idempotencyKey)) {
      System.out.println("Paying " + order.cents() + " cents");
    }
    return "receipt-" + order.id();
  }
}
