package io.caxton.client.agent.life;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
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

  private static int carriers() throws JMException {
    return (int)
        ManagementFactory.getPlatformMBeanServer()
            .getAttribute(
                new ObjectName("jdk.management:type=VirtualThreadScheduler"), "Parallelism");
  }

  @Test
  void shouldRestoreTheLimitAfterComputationsHaveUsedAllCarriers() throws JMException {
    int before = carriers();
    CountDownLatch started = new CountDownLatch(before + 1);
    for (int i = 0; i <= before; i++) {
      Thread.ofVirtual()
          .start(
              () -> {
                started.countDown();
                while (started.getCount() > 0) {
                  Thread.onSpinWait();
                }
              });
    }

    awaitRelief(started, before);
  }

  @Test
  void shouldRunThreadsWhileOthersPinAllCarriers() throws JMException {
    int before = carriers();
    for (long left = ARRIVED.getCount(); left > 0; left--) {
      Thread.ofVirtual()
          .start(
              () -> {
                ARRIVED.countDown();
                Slow.load();
              });
    }

    awaitRelief(ARRIVED, before);
  }

  private static void awaitRelief(CountDownLatch started, int before) {
    CarrierWatchdog watchdog = new CarrierWatchdog();
    await()
        .until(
            () -> {
              watchdog.tick();
              return started.getCount() == 0;
            });
    await().atMost(30, TimeUnit.SECONDS).until(() -> carriers() == before);
  }
}
