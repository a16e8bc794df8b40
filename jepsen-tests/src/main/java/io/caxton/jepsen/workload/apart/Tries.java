package io.caxton.jepsen.workload.apart;

import io.caxton.jepsen.client.RawAnswer;
import io.caxton.jepsen.client.RawCall;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Calls;
import io.caxton.jepsen.workload.Context;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.ValuesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Sends one worker's updates to the node that it prefers, and to others until one answers. */
final class Tries {
  private static final int PAUSE_MILLIS = 60;
  private static final Duration TRY = Duration.ofMillis(1_200);

  private final Context context;
  private final int index;
  private final Random random;
  private final int repeatOneIn;
  private boolean once;

  /**
   * @param repeatOneIn of so many calls that were answered, one is sent again
   */
  Tries(Context context, int index, Random random, int repeatOneIn) {
    this.context = context;
    this.index = index;
    this.random = random;
    this.repeatOneIn = repeatOneIn;
  }

  UpdateValuesResponse send(long number, SharedUpdate update) {
    RawCall<?, ?> call =
        new RawCall<>(
            ValuesGrpc.getUpdateValuesMethod(),
            UpdateValuesRequest.newBuilder()
                .setWriter("w" + index)
                .setNumber(number)
                .setAllowApart(true)
                .addUpdates(update)
                .build());
    List<RawNode> nodes = context.nodes();
    long until = System.nanoTime() + Calls.TIMEOUT.toNanos();
    once = true;
    for (int tries = 0; ; tries++) {
      RawNode node = nodes.get((index + tries) % nodes.size());
      RawAnswer answer = call.send(node, TRY);
      if (answer.response().isPresent()) {
        if (random.nextInt(repeatOneIn) == 0) {
          once = false;
          call.send(random.nextBoolean() ? node : nodes.get(random.nextInt(nodes.size())), TRY);
        }
        return (UpdateValuesResponse) answer.response().get();
      }
      once &= answer.error().orElseThrow().definite();
      if (System.nanoTime() - until > 0) {
        throw new Caller.NoAnswer(answer.error().get().toString(), once);
      }
      node.reconnect();
      Calls.sleep(tries < nodes.size() ? 0 : PAUSE_MILLIS);
    }
  }

  /** Whether one try alone of the last update can count. */
  boolean once() {
    return once;
  }
}
