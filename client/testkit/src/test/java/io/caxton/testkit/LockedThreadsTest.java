package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next outcome overtakes a thread at a lock only if the lock's owner may wait for it. */
class LockedThreadsTest extends WorkflowTestBase {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepTheOrderWhileAThreadWaitsInALibrary(boolean monitor) throws Exception {
    var passes = new AtomicInteger();
    var handle =
        start(
            (run, input) -> {
              boolean isReplay = passes.incrementAndGet() > 1;
              List<String> order = new CopyOnWriteArrayList<>();
              var first = new CompletableFuture<String>();
              ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
              Future<?> ann =
                  pool.submit(
                      () -> {
                        String name = run.step("ann", String.class, () -> "ann");
                        if (isReplay) {
                          new SlowLibrary(monitor).call();
                        }
                        order.add(name);
                        return first.complete(name);
                      });
              pool.submit(() -> order.add(run.step("bob", String.class, () -> first.get() + "+")))
                  .get();
              ann.get();
              replayOnce(run);
              return order.toString();
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("[ann, ann+]");
    assertThat(passes).hasValue(2);
  }

  @Test
  void shouldDeliverTheOutcomesForWhichTheOwnerOfALockWaits() throws Exception {
    var handle =
        start(
            (run, input) -> {
              var sum = new AtomicInteger();
              try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 3; i++) {
                  var own = run.scope(i);
                  Future<?> unused =
                      pool.submit(
                          () -> {
                            synchronized (pool) {
                              sum.addAndGet(own.step("add", Integer.class, () -> 1));
                            }
                          });
                }
              }
              return sum.toString();
            });
    assertThat(handle.result(PATIENCE)).isEqualTo("3");
  }
}
