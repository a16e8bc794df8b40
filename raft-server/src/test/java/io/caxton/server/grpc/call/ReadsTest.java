package io.caxton.server.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int32Value;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.engine.BodyMemory;
import io.caxton.server.engine.Compactor;
import io.caxton.server.engine.Engine;
import io.caxton.server.engine.Snapshots;
import io.caxton.server.propose.FakeConsensus;
import io.caxton.server.read.PinnedLists;
import io.caxton.server.read.ReadBarrier;
import io.caxton.server.read.ReadThreads;
import io.caxton.server.read.TermProbe;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.limit.Limits;
import io.caxton.state.snapshot.SnapshotStore;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadOptions.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads that take long, and who does not wait for them. */
class ReadsTest {
  @TempDir private Path directory;
  private final ExecutorService replies = Executors.newSingleThreadExecutor();
  private final ReadThreads scans = new ReadThreads("scan", 1);
  private final ReadThreads pages = new ReadThreads("page", 1);
  private final CountDownLatch goOn = new CountDownLatch(1);
  private Reads reads;

  @BeforeEach
  void lead() throws IOException {
    FakeConsensus consensus = new FakeConsensus();
    ReentrantLock stateLock = new ReentrantLock();
    SnapshotStore store = SnapshotStore.open(directory);
    Snapshots snapshots =
        new Snapshots(
            store,
            Limits.BUILT_IN,
            Runnable::run,
            new Compactor(
                store, Runnable::run, bytes -> {}, new FreeSpace(directory, 0), stateLock),
            bytes -> {},
            Long.MAX_VALUE,
            new BodyMemory(Long.MAX_VALUE),
            () -> {},
            stateLock);
    Engine engine = new Engine(Limits.BUILT_IN, snapshots, replies, stateLock);
    engine.passed(new LogPosition(3, 10));
    TermProbe confirming =
        (term, others) -> CompletableFuture.completedFuture(TermProbe.Answer.CONFIRMED);
    ReadBarrier barrier =
        new ReadBarrier(consensus, engine.views(), null, confirming, replies, "n1");
    reads =
        new Reads(
            barrier,
            engine.views(),
            new PinnedLists(engine.views()),
            scans,
            pages,
            consensus,
            () -> {},
            request -> {},
            "n1");
  }

  @AfterEach
  void close() {
    goOn.countDown();
    scans.close();
    pages.close();
    replies.shutdownNow();
  }

  private static ReadOptions options(Consistency consistency) {
    return ReadOptions.newBuilder().setConsistency(consistency).build();
  }

  private String slowly() {
    try {
      goOn.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Thread.currentThread().getName();
  }

  @ParameterizedTest
  @EnumSource(
      value = Consistency.class,
      names = {"LINEARIZABLE", "STALE"})
  void shouldAnswerOthersWhileAListIsMade(Consistency consistency) {
    CountTasksRequest request = CountTasksRequest.getDefaultInstance();
    FakeCall<String> count = new FakeCall<>();
    FakeCall<String> list = new FakeCall<>();
    reads.answerScan(count, request, options(consistency), (state, info) -> slowly());
    reads.answerPage(
        list,
        request,
        ListTasksRequest.getDefaultInstance(),
        ListTasksRequest.getDefaultInstance().getPage(),
        options(consistency),
        state -> List.of(Int32Value.of(1)),
        slice -> slowly());

    // when this thread and the one that finishes records are free
    FakeCall<String> other = new FakeCall<>();
    reads.answer(other, request, options(consistency), (state, info) -> "soon");
    await().until(() -> other.completed);

    assertThat(count.sent).isEmpty();
    goOn.countDown();
    await().until(() -> count.completed && list.completed);
    assertThat(count.sent).containsExactly("scan");
    assertThat(list.sent).containsExactly("scan");
  }

  @Test
  void shouldMakeNoListForACallerWhoHasGoneAway() {
    CountTasksRequest request = CountTasksRequest.getDefaultInstance();
    ReadOptions stale = options(Consistency.STALE);
    FakeCall<String> first = new FakeCall<>();
    FakeCall<String> gone = new FakeCall<>();
    FakeCall<String> last = new FakeCall<>();
    reads.answerScan(first, request, stale, (state, info) -> slowly());
    reads.answerScan(
        gone,
        request,
        stale,
        (state, info) -> {
          throw new AssertionError("made in vain");
        });
    reads.answerScan(last, request, stale, (state, info) -> "last");

    gone.cancel();
    goOn.countDown();

    await().until(() -> last.completed);
    assertThat(gone.error).isNull();
  }
}
