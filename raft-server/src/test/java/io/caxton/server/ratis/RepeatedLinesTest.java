package io.caxton.server.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepeatedLinesTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final RepeatedLines filter = new RepeatedLines();

  private FilterReply say(Level level, long millis, String message, Object... arguments) {
    LoggingEvent event = new LoggingEvent();
    event.setLoggerName("org.apache.ratis.server.RaftServer$Division");
    event.setLevel(level);
    event.setTimeStamp(millis);
    event.setMessage(message);
    event.setArgumentArray(arguments);
    return filter.decide(event);
  }

  @Test
  void shouldPassOneWarningOfAKindInAMinute() {
    assertThat(say(Level.WARN, 0, "n1 failed {} times", 1)).isEqualTo(FilterReply.NEUTRAL);
    assertThat(say(Level.WARN, 59_999, "n1 failed {} times", 2)).isEqualTo(FilterReply.DENY);
    assertThat(say(Level.WARN, 59_999, "n2 failed {} times", 2)).isEqualTo(FilterReply.NEUTRAL);
    assertThat(say(Level.WARN, 60_000, "n1 failed {} times", 3)).isEqualTo(FilterReply.NEUTRAL);
  }

  @Test
  void shouldDropWhatIsSaidWithEachSnapshotAndNoOtherNews() {
    assertThat(say(Level.INFO, 0, "{}: takeSnapshotAsync", "n1")).isEqualTo(FilterReply.DENY);
    assertThat(say(Level.INFO, 0, "{}: change Leader", "n1")).isEqualTo(FilterReply.NEUTRAL);
    assertThat(say(Level.INFO, 0, "{}: change Leader", "n1")).isEqualTo(FilterReply.NEUTRAL);
  }

  /** The answer to a vote prints the log, whose lock a purge holds while it says something. */
  @ParameterizedTest
  @ValueSource(strings = {"INFO", "WARN"})
  void shouldLetOthersLogWhileAnArgumentWaitsForALock(String name) {
    Level level = Level.toLevel(name);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<String> free = new CompletableFuture<>();
    Object log =
        new Object() {
          @Override
          public String toString() {
            asked.complete(null);
            return free.join();
          }
        };
    CompletableFuture<FilterReply> vote =
        CompletableFuture.supplyAsync(() -> say(level, 0, "{}", log), Thread.ofPlatform()::start);
    try {
      assertThat(asked).succeedsWithin(PATIENCE);
      assertThat(
              CompletableFuture.supplyAsync(
                  () -> say(level, 0, "purging"), Thread.ofPlatform()::start))
          .succeedsWithin(PATIENCE);
    } finally {
      free.complete("the log");
    }
    assertThat(vote).succeedsWithin(PATIENCE);
  }
}
