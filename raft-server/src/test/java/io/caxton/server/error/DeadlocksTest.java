package io.caxton.server.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class DeadlocksTest {
  private final Deadlocks deadlocks = new Deadlocks();
  private final CountDownLatch holding = new CountDownLatch(2);

  private Thread takeBoth(String name, ReentrantLock first, ReentrantLock second) {
    return Thread.ofPlatform()
        .name(name)
        .start(
            () -> {
              first.lock();
              try {
                holding.countDown();
                holding.await();
                second.lockInterruptibly();
                second.unlock();
              } catch (InterruptedException freed) {
                Thread.currentThread().interrupt();
              } finally {
                first.unlock();
              }
            });
  }

  @Test
  void shouldNameThreadsThatWaitForEachOtherAtTwoLooks() throws InterruptedException {
    assertThat(deadlocks.look()).isEmpty();
    assertThat(deadlocks.look()).isEmpty();
    ReentrantLock log = new ReentrantLock();
    ReentrantLock filter = new ReentrantLock();
    List<Thread> both = List.of(takeBoth("purge", log, filter), takeBoth("vote", filter, log));
    try {
      Awaitility.await().until(() -> log.hasQueuedThreads() && filter.hasQueuedThreads());
      assertThat(deadlocks.look()).isEmpty();
      Awaitility.await()
          .untilAsserted(
              () ->
                  assertThat(deadlocks.look().orElse(""))
                      .contains("purge waits for", "which purge holds", "DeadlocksTest"));
    } finally {
      both.forEach(Thread::interrupt);
      for (Thread thread : both) {
        thread.join();
      }
    }
    assertThat(deadlocks.look()).isEmpty();
  }
}
