package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.life.NanoClock;
import io.caxton.testkit.TestCluster;
import io.caxton.v1.NewTask;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class FrozenWorkerTest {
  @Test
  void shouldBeginNoCallBeforeTheWatchdogNoticesThatTheLeaseIsOver() throws Exception {
    AtomicInteger passes = new AtomicInteger();
    List<Integer> paid = new CopyOnWriteArrayList<>();
    // Only this thread sees that an hour has passed, so the watchdog notices nothing.
    AtomicReference<Thread> woken = new AtomicReference<>();
    NanoClock clock =
        () ->
            System.nanoTime()
                + (Thread.currentThread().equals(woken.get()) ? Duration.ofHours(1).toNanos() : 0);
    TaskHandler handler =
        task -> {
          if (passes.incrementAndGet() == 1) {
            woken.set(Thread.currentThread());
          }
          try {
            return task.recorded()
                .effect("pay", call -> ByteString.copyFromUtf8("" + paid.add(passes.get())));
          } finally {
            woken.set(null);
          }
        };
    try (TestCluster cluster = TestCluster.start();
        Agent agent =
            Agent.builder(cluster.client()).id("a").clock(clock).handler(handler).start()) {
      cluster.client().tasks().submit(NewTask.newBuilder().setId("t").build()).join();
      cluster.client().tasks().await("t", Duration.ofSeconds(60)).join();
    }
    assertThat(paid).containsExactly(2);
  }
}
