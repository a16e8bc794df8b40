package io.caxton.server.apart;

import io.caxton.server.error.RefusedException;
import io.caxton.state.result.Refusals;
import io.caxton.state.value.ValueView;
import io.caxton.state.value.VersionVectors;
import io.caxton.state.view.State;
import io.caxton.v1.Dot;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.KeptCall;
import io.caxton.v1.Refusal;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes calls while the node is apart: checks each against the node's state with all that is kept,
 * gives it a dot, and syncs those that wait together. All is done on one thread.
 */
final class Keeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Keeper.class);
  private static final long WAITING_BYTES_MAX = 16 << 20;

  private record Waiting(
      KeptCall call, long sinceWallMillis, CompletableFuture<VersionVector> kept) {}

  private final Apart.Node node;
  private final KeptLog log;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("caxton-apart").daemon().factory());
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();

  // Of the thread. The view has the log up to that place.
  private Optional<ValueView> view = Optional.empty();
  private KeptLog.Place viewed = KeptLog.Place.FIRST;
  private Dot last = Dot.getDefaultInstance();

  Keeper(Apart.Node node, KeptLog log) {
    this.node = node;
    this.log = log;
  }

  /**
   * Completes when it is on this node's disk, with what the node had then: its own dot stands last.
   */
  CompletableFuture<VersionVector> keep(KeptCall call, long sinceWallMillis) {
    if (waitingBytes.get() > WAITING_BYTES_MAX) {
      throw RefusedException.retryLater(
          ErrorReason.OVERLOADED,
          "this node is partitioned from the majority, and more than "
              + WAITING_BYTES_MAX
              + " bytes of writes are waiting to be buffered on its disk",
          50);
    }
    waitingBytes.addAndGet(call.getSerializedSize());
    Waiting one = new Waiting(call, sinceWallMillis, new CompletableFuture<>());
    waiting.add(one);
    thread.execute(this::keepWaiting);
    return one.kept();
  }

  CompletableFuture<Optional<ValueView.Whole>> get(String fleet, String name) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return view().get(fleet, name);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        thread);
  }

  /** Gives its memory back. */
  void forgetView() {
    thread.execute(() -> view = Optional.empty());
  }

  private ValueView view() throws IOException {
    State state = node.state().get();
    if (view.isEmpty() || view.get().position() != state.position()) {
      view = Optional.of(new ValueView(state));
      viewed = KeptLog.Place.FIRST;
    }
    while (!viewed.equals(log.end())) {
      KeptLog.Read more = log.read(viewed, Batches.BYTES_MAX);
      more.calls().forEach(view.get()::add);
      viewed = more.next();
    }
    return view.get();
  }

  private void keepWaiting() {
    List<Waiting> group = new ArrayList<>();
    for (long bytes = 0; bytes < Batches.BYTES_MAX && !waiting.isEmpty(); ) {
      group.add(waiting.remove());
      bytes += group.getLast().call().getSerializedSize();
      waitingBytes.addAndGet(-group.getLast().call().getSerializedSize());
    }
    try {
      if (!group.isEmpty()) {
        write(group).forEach(Runnable::run);
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot buffer writes during the network partition: {}", e.toString());
      view = Optional.empty();
      last = Dot.getDefaultInstance();
      RefusedException unknown =
          RefusedException.of(
              ErrorReason.OUTCOME_UNKNOWN,
              "this node is partitioned from the majority and could not buffer the write on"
                  + " disk: "
                  + e.getMessage());
      group.forEach(one -> one.kept().completeExceptionally(unknown));
    }
  }

  /** Gives the answers. No copy comes in between, so a call has seen what stands before it. */
  private List<Runnable> write(List<Waiting> group) throws IOException {
    synchronized (log) {
      ValueView values = view();
      VersionVector version = log.version().toBuilder().setPosition(values.position()).build();
      if (!VersionVectors.has(version, last)) {
        // A number is never given twice: each process, and each log after an emptied one, is
        // another origin.
        last =
            Dot.newBuilder()
                .setOrigin(
                    node.id() + '/' + HexFormat.of().toHexDigits(new SecureRandom().nextLong()))
                .build();
      }
      long wallMillis = Math.max(node.wallClock().getAsLong(), log.lastWallMillis());
      List<KeptCall> calls = new ArrayList<>();
      List<Runnable> answers = new ArrayList<>();
      for (Waiting one : group) {
        Optional<Refusal> refusal =
            unlessRoom(values).or(() -> values.check(one.call().getUpdate()));
        if (refusal.isPresent()) {
          answers.add(() -> one.kept().completeExceptionally(RefusedException.of(refusal.get())));
          continue;
        }
        last = last.toBuilder().setNumber(last.getNumber() + 1).build();
        calls.add(
            one.call().toBuilder().setDot(last).setSeen(version).setWallMillis(wallMillis).build());
        values.add(calls.getLast());
        version = VersionVectors.with(version, last);
        VersionVector with = version;
        answers.add(() -> one.kept().complete(with));
      }
      log.append(calls, group.getFirst().sinceWallMillis());
      viewed = log.end();
      return answers;
    }
  }

  private Optional<Refusal> unlessRoom(ValueView values) {
    if (node.memory().bytes() + values.bytes() > node.memory().bytesMax()) {
      return Optional.of(
          Refusals.of(
              ErrorReason.MEMORY_LOW,
              "this node is partitioned from the majority and has too little heap to buffer"
                  + " more writes: "
                  + node.memory().describe()));
    }
    return Math.max(log.bytes(), values.bytes()) < node.bytesMax()
        ? Optional.empty()
        : Optional.of(Apart.full("apart-bytes-max", node.bytesMax()));
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
