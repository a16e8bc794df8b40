package io.caxton.client.agent.effect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ActivityTest {
  private final Activity activity = new Activity(Set.of());
  private final Object lock = new Object();
  private volatile boolean computes = true;
  private final Thread thread = new Thread(this::react);

  private void react() {
    while (computes) {
      Thread.onSpinWait();
    }
    synchronized (lock) {
      lock.notifyAll();
    }
  }

  @BeforeEach
  void start() {
    thread.start();
    activity.enter(thread);
  }

  @AfterEach
  void stop() throws InterruptedException {
    computes = false;
    thread.join();
  }

  private static void passTime(long millis) {
    await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
  }

  @Test
  void shouldWaitForALockAtTheEndOfALongReaction() {
    for (int i = 0; i < 4; i++) {
      passTime(100);
      assertThat(activity.isActive()).isTrue();
    }
    synchronized (lock) {
      computes = false;
      await().until(() -> thread.getState() == Thread.State.BLOCKED);

      assertThat(activity.isActive()).isTrue();
      await().atMost(Duration.ofMinutes(1)).until(() -> !activity.isActive());
    }
  }

  @Test
  void shouldNotCountTheTimeInWhichTheWorkerWasStalled() {
    passTime(2_100);

    assertThat(activity.isActive()).isTrue();
    await().atMost(Duration.ofMinutes(1)).until(() -> !activity.isActive());
  }

  @Test
  void shouldWaitLongerForAThreadOfAnOverloadedWorker() {
    for (int i = 0; i < 30; i++) {
      passTime(100);
      Activity.noteDelay(1_000);
      assertThat(activity.isActive()).isTrue();
    }

    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              Activity.noteDelay(1_000);
              return !activity.isActive();
            });
  }
}
