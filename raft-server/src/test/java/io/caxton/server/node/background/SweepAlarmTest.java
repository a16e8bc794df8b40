package io.caxton.server.node.background;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SweepAlarmTest {
  @Test
  void shouldRingOnceForTheEarliestNearTimer() throws InterruptedException {
    try (var timer = new ScheduledThreadPoolExecutor(1)) {
      Semaphore sweeps = new Semaphore(0);
      SweepAlarm alarm = new SweepAlarm(timer, sweeps::release);
      // The alarm cannot ring while its monitor is held.
      synchronized (alarm) {
        for (long millis : new long[] {1_000, 10, 20, 10}) {
          alarm.setIn(TimeUnit.MILLISECONDS.toNanos(millis));
        }
      }
      assertThat(sweeps.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
      alarm.setIn(0);
      timer.shutdown();
      assertThat(timer.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
      assertThat(sweeps.availablePermits()).isEqualTo(1);
    }
  }
}
