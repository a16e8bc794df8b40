package io.caxton.client.agent.effect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgressTest {
  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void shouldFindTheThreadThatMayHoldALock(boolean virtual, boolean monitor) throws Exception {
    Thread.Builder threads = virtual ? Thread.ofVirtual() : Thread.ofPlatform();
    var outcome = new CompletableFuture<String>();
    Map<String, String> map = Collections.synchronizedMap(new HashMap<>());
    var queue = new ArrayBlockingQueue<String>(1, false, List.of(""));
    Thread owner =
        threads.start(
            monitor
                ? () -> map.computeIfAbsent("", key -> outcome.join())
                : () -> queue.forEach(each -> outcome.join()));
    Thread other = threads.start(outcome::join);
    await().until(() -> Progress.of(owner) == Progress.WAITING);
    Thread locked = threads.start(monitor ? map::clear : queue::clear);
    try {
      await().until(() -> Progress.of(locked) == Progress.LOCKED);

      assertThat(Progress.isLockedIn(locked, Progress.classesOf(Stream.of(other, owner)))).isTrue();
      assertThat(Progress.isLockedIn(locked, Progress.classesOf(Stream.of(other)))).isFalse();
    } finally {
      outcome.complete("");
      locked.join();
    }
  }
}
