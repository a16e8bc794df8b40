package io.caxton.server.grpc;

import com.google.protobuf.Message;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.read.AnswerBudget;
import io.caxton.state.document.DocumentReads;
import io.caxton.state.view.State;
import io.caxton.v1.DocumentsGrpc;
import io.caxton.v1.GetDocumentsRequest;
import io.caxton.v1.GetDocumentsResponse;
import io.caxton.v1.ListDocumentsRequest;
import io.caxton.v1.ListDocumentsResponse;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ReadOptions;
import io.grpc.stub.StreamObserver;
import java.lang.ref.WeakReference;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;

/** Serves the reads of documents. {@link CommandCalls} serves their writes. */
final class DocumentsService extends DocumentsGrpc.DocumentsImplBase {
  /** Each read holds a state and builds a response of up to 2 MiB. */
  private static final int READS_MAX = 16;

  private static final ReadOptions NEWEST =
      ReadOptions.newBuilder().setConsistency(ReadOptions.Consistency.STALE).build();

  private final Semaphore turns = new Semaphore(READS_MAX);
  private final Reads reads;
  private final Executor blocking;

  DocumentsService(Reads reads, Executor blocking) {
    this.reads = reads;
    this.blocking = blocking;
  }

  @Override
  public void getDocuments(GetDocumentsRequest request, StreamObserver<GetDocumentsResponse> call) {
    answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            DocumentReads.get(state, request, new AnswerBudget()::takes).setInfo(info).build());
  }

  @Override
  public void listDocuments(
      ListDocumentsRequest request, StreamObserver<ListDocumentsResponse> call) {
    answer(
        call,
        request,
        request.getRead(),
        (state, info) ->
            DocumentReads.list(state, request, new AnswerBudget()::takes).setInfo(info).build());
  }

  /** These reads may wait for the disk, but are too frequent to queue behind scans of a fleet. */
  private <R> void answer(
      StreamObserver<R> call,
      Message request,
      ReadOptions options,
      BiFunction<State, ReadInfo, R> read) {
    UnaryReplies.send(
        call,
        () -> {
          reads.admit(request);
          return reads
              .state(options)

              // A read that waits for its turn must not retain its state. A newer one serves too.
              .thenApply(WeakReference::new)
              .thenApplyAsync(
                  frozen -> {
                    State state =
                        Objects.requireNonNullElseGet(
                            frozen.get(), () -> reads.state(NEWEST).join());
                    return read.apply(state, reads.info(state, options));
                  },
                  this::inTurn);
        });
  }

  private void inTurn(Runnable read) {
    blocking.execute(
        () -> {
          turns.acquireUninterruptibly();
          try {
            read.run();
          } finally {
            turns.release();
          }
        });
  }
}
