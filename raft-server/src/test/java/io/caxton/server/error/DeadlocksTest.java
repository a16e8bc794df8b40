package io.caxton.server.error;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class DeadlocksTest {
  private final Deadlocks deadlocks = new Deadlocks(Brief.class.getName());
  private final CountDownLatch holding = new CountDownLatch(2);

  private static final class Brief {}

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
  void shouldNameAHolderWhoWaitsOnlyOnceAnotherOneWaitsForHim() throws InterruptedException {
    Brief division = new Brief();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Runnable hold =
        () -> {
          synchronized (division) {
            ended.join();
          }
        };
    Thread append = Thread.ofPlatform().name("append").start(hold);
    Thread timer = Thread.ofPlatform().name("timer").unstarted(hold);
    try {
      Awaitility.await().until(() -> append.getState() == Thread.State.WAITING);
      deadlocks.look();
      assertThat(deadlocks.look()).isEmpty();

      timer.start();

      Awaitility.await()
          .untilAsserted(() -> assertThat(deadlocks.look().orElse("")).startsWith("append waits"));
    } finally {
      ended.complete(null);
      append.join();
      timer.join();
    }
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
