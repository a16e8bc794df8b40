package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.durable.Ask;
import io.caxton.client.durable.RunHandle;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** This class must not use {@code completeOnTimeout}, which makes the SDK suspect slow threads. */
@Tag("long")
class BusySchedulerTest extends WorkflowTestBase {
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldSeeNoTimeoutIfThreadsOnlyQueueForABusyScheduler(int firstBusyPass) throws Exception {
    AtomicInteger passes = new AtomicInteger();
    RunHandle<String> handle =
        start(
            (run, input) -> {
              if (passes.incrementAndGet() >= firstBusyPass) {
                occupyCarriers();
              }
              ExecutorService pool = closing(Executors.newVirtualThreadPerTaskExecutor());
              Future<?> first = pool.submit(() -> run.step("first", () -> {}));
              pool.submit(() -> run.step("second", () -> {})).get();
              first.get();
              return "" + run.approve("approve", Ask.of("Pay?"));
            });
    approve(handle);
    assertThat(handle.result(PATIENCE)).isEqualTo("true");
    assertThat(passes).hasValue(2);
  }

  private static void occupyCarriers() {
    long end = System.nanoTime() + Duration.ofMillis(600).toNanos();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      Thread.ofVirtual()
          .inheritInheritableThreadLocals(false)
          .start(
              () -> {
                while (System.nanoTime() < end) {
                  Thread.onSpinWait();
                }
              });
    }
  }
}
