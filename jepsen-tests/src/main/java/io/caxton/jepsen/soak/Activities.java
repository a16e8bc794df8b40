package io.caxton.jepsen.soak;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs the concurrent parts of a soak test, and keeps the first failure. */
final class Activities implements AutoCloseable {
  interface Step {
    void run(Random random) throws Exception;
  }

  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private final CountDownLatch finishing = new CountDownLatch(1);
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final long seed;
  private final SoakReport report;

  Activities(long seed, SoakReport report) {
    this.seed = seed;
    this.report = report;
  }

  /** Starts the activity whose end is the end of the test. */
  CompletableFuture<Void> lead(Step step) {
    start(
        "waves",
        random -> {
          step.run(random);
          outcome.complete(null);
        });
    return outcome;
  }

  /** Runs the step at least once, with random pauses of this average length. */
  void repeat(String name, Duration pause, Step step) {
    start(
        name,
        random -> {
          do {
            long millis = (long) (pause.toMillis() * random.nextDouble(0.5, 1.5));
            if (finishing.await(millis, TimeUnit.MILLISECONDS) && report.total(name) > 0) {
              return;
            }
            step.run(random);
            report.count(name);
          } while (finishing.getCount() > 0);
        });
  }

  private void start(String name, Step step) {
    threads.add(
        Thread.ofPlatform()
            .name("soak-" + name)
            .daemon()
            .start(
                () -> {
                  try {
                    step.run(new Random(seed * 31 + name.hashCode()));
                  } catch (Exception | Error e) {
                    outcome.completeExceptionally(e);
                  }
                }));
  }

  /** Waits until the repeated activities have completed their current steps. */
  void finish() throws InterruptedException {
    finishing.countDown();
    for (Thread thread : threads) {
      if (!thread.equals(Thread.currentThread())) {
        thread.join();
      }
    }
  }

  @Override
  public void close() {
    finishing.countDown();
    threads.forEach(Thread::interrupt);
  }
}
