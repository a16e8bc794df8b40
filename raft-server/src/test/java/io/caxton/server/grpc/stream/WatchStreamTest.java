package io.caxton.server.grpc.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.grpc.call.FakeCall;
import io.caxton.server.read.AnswerBudget;
import io.caxton.v1.Change;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How changes are cut into responses, and where a reader goes on after each. */
class WatchStreamTest {
  private static final int PLAIN_CLIENT_BYTES = 4 << 20;

  private final Changes changes = new Changes();
  private final FakeCall<WatchResponse> call = new FakeCall<>();
  private CompletableFuture<Long> leader = new CompletableFuture<>();

  private WatchStream watchFrom(long position) {
    return new WatchStream(
        WatchRequest.newBuilder().setFromPosition(position).build(),
        call,
        () -> changes.feed,
        () -> leader);
  }

  private List<String> idsSent() {
    return call.sent.stream()
        .flatMap(response -> response.getChangesList().stream())
        .map(change -> change.getTask().getId())
        .toList();
  }

  private static List<String> idsOf(long command, int tasks) {
    return IntStream.range(0, tasks).mapToObj(i -> command + "-" + i).toList();
  }

  @Test
  void shouldSendWhatOneCommandChangedInPartsThatAnyClientTakes() {
    long small = changes.command(1);
    long large = changes.command(1_000);
    long next = changes.command(1);
    WatchStream stream = watchFrom(1);

    // when the reader takes one response at a time
    for (int i = 0; i < 20; i++) {
      call.take(1);
      assertThat(stream.pump(0)).isTrue();
    }

    assertThat(call.sent).allMatch(r -> r.getSerializedSize() < PLAIN_CLIENT_BYTES);
    assertThat(idsSent()).startsWith(small + "-0").endsWith(next + "-0").hasSize(1_002);
    assertThat(idsSent().subList(1, 1_001)).isEqualTo(idsOf(large, 1_000));
    // then the position is the command's only once all of it was sent
    int seen = 0;
    for (WatchResponse response : call.sent) {
      seen += response.getChangesCount();
      assertThat(response.getPosition())
          .isEqualTo(seen == 0 ? 1 : seen < 1_001 ? small : seen == 1_001 ? large : next);
    }
  }

  @Test
  void shouldBeginALargeCommandAnewForAReaderThatComesBackInItsMidst() {
    long large = changes.command(1_000);
    call.take(3);
    watchFrom(1).pump(0);
    WatchResponse part = call.sent.getLast();
    assertThat(part.getPosition()).isLessThan(large);
    assertThat(part.getChangesCount()).isPositive();

    call.sent.clear();
    call.take(1_000);
    watchFrom(part.getPosition()).pump(0);

    assertThat(idsSent()).isEqualTo(idsOf(large, 1_000));
  }

  @Test
  void shouldEndAResponseBetweenCommandsWhereItCan() {
    int tasks = AnswerBudget.BYTES_MAX / Changes.TASK_BYTES / 2 - 5;
    for (int i = 0; i < 7; i++) {
      changes.command(tasks);
    }
    // More than a response of several commands takes, but a plain client takes it.
    changes.command(5 * tasks);
    call.take(1_000);
    watchFrom(1).pump(0);

    assertThat(call.sent)
        .allSatisfy(
            response ->
                assertThat(response.getChangesList())
                    .allMatch(change -> change.getPosition() <= response.getPosition()));
    assertThat(call.sent.stream().map(WatchResponse::getChangesCount))
        .containsExactly(0, 2 * tasks, 2 * tasks, 2 * tasks, tasks, 5 * tasks);
    assertThat(
            call.sent.stream().flatMap(r -> r.getChangesList().stream()).map(Change::getPosition))
        .isSorted();
  }

  @Test
  void shouldEndTheWatchOfAReaderWhoKnowsAnotherClustersFuture() {
    long newest = changes.command(1);
    call.take(10);
    WatchStream stream = watchFrom(newest + 5_000);

    assertThat(stream.pump(0)).isTrue();
    leader.complete(newest + 7);

    assertThat(stream.pump(1)).isFalse();
    assertThat(call.sent).isEmpty();
    assertThat(call.error).hasMessageContaining("this cluster is at position " + (newest + 7));
  }

  @Test
  void shouldKeepAValidWatchHoweverLongThisNodeLags() {
    long valid = changes.command(1) + 1;
    call.take(10);
    WatchStream stream = watchFrom(valid);

    leader.completeExceptionally(new IllegalStateException("no leader"));
    assertThat(stream.pump(0)).isTrue();
    assertThat(stream.pump(TimeUnit.MINUTES.toNanos(5))).isTrue();
    leader = CompletableFuture.completedFuture(valid);
    assertThat(stream.pump(TimeUnit.MINUTES.toNanos(10))).isTrue();
    changes.command(1);
    long next = changes.command(1);

    assertThat(stream.pump(TimeUnit.MINUTES.toNanos(11))).isTrue();
    assertThat(idsSent()).isEqualTo(idsOf(next, 1));
  }
}
