package io.caxton.client.run;

import io.caxton.client.call.Calls;
import io.caxton.client.stream.CursorStream;
import io.caxton.v1.Part;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.RunsGrpc;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads the parts of one task from where it stands. */
final class PartReader implements CursorStream.Reader<ReadPartsRequest, ReadPartsResponse> {
  /** The server says something at least every 5 s. */
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(12);

  private final ReadPartsRequest request;
  private final Consumer<Part> listener;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private volatile long nextSeq;
  private volatile boolean complete;

  PartReader(ReadPartsRequest request, Consumer<Part> listener) {
    this.request = request;
    this.listener = listener;
    nextSeq = Math.max(1, request.getFromSeq());
  }

  CompletableFuture<Void> start(Calls calls) {
    boolean atLeader = request.getRead().getConsistency() == ReadOptions.Consistency.LINEARIZABLE;
    CursorStream<?, ?> stream =
        new CursorStream<>(
            calls,
            atLeader ? calls.leader() : calls.home(),
            RunsGrpc.getReadPartsMethod(),
            this,
            new CursorStream.Patience(SILENCE_NANOS, Long.MAX_VALUE));
    done.whenComplete((over, failure) -> stream.close());
    stream.start();
    return done;
  }

  @Override
  public ReadPartsRequest rest() {
    return request.toBuilder().setFromSeq(nextSeq).build();
  }

  @Override
  public void received(ReadPartsResponse response) {
    for (Part part : response.getPartsList()) {
      if (part.getSeq() >= nextSeq && !done.isDone()) {
        listener.accept(part);
        nextSeq = part.getSeq() + 1;
      }
    }
    complete = response.getEnded() && nextSeq > response.getLastSeq();
  }

  @Override
  public boolean complete() {
    return complete;
  }

  @Override
  public void ended(Optional<RuntimeException> failure) {
    failure.ifPresentOrElse(done::completeExceptionally, () -> done.complete(null));
  }
}
