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
    activity.expectCheck(true);
    activity.enter(thread);
  }

  @AfterEach
  void stop() throws InterruptedException {
    computes = false;
    thread.join();
  }

  private boolean check() {
    activity.expectCheck(true);
    return activity.isActive();
  }

  private static void passTime(long millis) {
    await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
  }

  @Test
  void shouldWaitForALockAtTheEndOfALongReaction() {
    for (int i = 0; i < 4; i++) {
      passTime(100);
      assertThat(check()).isTrue();
    }
    synchronized (lock) {
      computes = false;
      await().until(() -> thread.getState() == Thread.State.BLOCKED);

      assertThat(check()).isTrue();
      await().atMost(Duration.ofMinutes(1)).until(() -> !check());
    }
  }

  @Test
  void shouldNotCountTheTimeInWhichTheWorkerWasStalled() {
    passTime(2_100);

    assertThat(check()).isTrue();
    await().atMost(Duration.ofMinutes(1)).until(() -> !check());
  }

  @Test
  void shouldWaitLongerForAThreadOfAnOverloadedWorker() {
    for (int i = 0; i < 30; i++) {
      passTime(100);
      assertThat(checkOverloaded()).isTrue();
    }

    await().atMost(Duration.ofMinutes(1)).until(() -> !checkOverloaded());
  }

  private boolean checkOverloaded() {
    Activity.noteDelay(1_000);
    return check();
  }
}
