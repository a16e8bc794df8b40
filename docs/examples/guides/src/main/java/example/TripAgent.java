package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.FinalFailure;

/** Simulates the steps of a trip. Bookings and cancellations succeed, and every payment fails. */
public final class TripAgent {
  private TripAgent() {}

  public static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("travel-desk")
        .queues("flights", "hotels", "money")
        .handler(
            task -> {
              String order = task.payload().toStringUtf8();
              if (order.startsWith("charge")) {
                throw new FinalFailure("no money");
              }
              // The task id is the booking number, so the compensation can find the booking.
              String undone = task.compensatesTaskId();
              String booking = undone.isEmpty() ? task.taskId() : undone;
              return ByteString.copyFromUtf8(order + ", number " + booking);
            })
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
