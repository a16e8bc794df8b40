package io.caxton.client.agent.life;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class CarrierWatchdogTest {
  private static final CountDownLatch ARRIVED =
      new CountDownLatch(3 * Runtime.getRuntime().availableProcessors());

  /** A thread that initializes a class, or waits for that, is pinned. */
  private static final class Slow {
    static {
      var unused = Uninterruptibles.awaitUninterruptibly(ARRIVED, 60, TimeUnit.SECONDS);
    }

    private Slow() {}

    static void load() {}
  }

  @Test
  void shouldRunThreadsWhileOthersPinAllCarriers() {
    CarrierWatchdog watchdog = new CarrierWatchdog();
    for (long left = ARRIVED.getCount(); left > 0; left--) {
      Thread.ofVirtual()
          .start(
              () -> {
                ARRIVED.countDown();
                Slow.load();
              });
    }

    await()
        .until(
            () -> {
              watchdog.tick();
              return ARRIVED.getCount() == 0;
            });
  }
}
