package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.call.FutureAnswer;
import io.caxton.client.call.Request;
import io.caxton.client.failure.GrpcErrors;
import io.caxton.client.node.Node;
import io.caxton.client.node.NodeChoice;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.CutOffRequest;
import io.caxton.v1.CutOffResponse;
import io.caxton.v1.ExportSnapshotRequest;
import io.caxton.v1.ExportSnapshotResponse;
import io.caxton.v1.GetDigestRequest;
import io.caxton.v1.GetDigestResponse;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NoteBackupRequest;
import io.caxton.v1.NoteBackupResponse;
import io.caxton.v1.TakeSnapshotRequest;
import io.caxton.v1.TakeSnapshotResponse;
import io.caxton.v1.VerifyFilesRequest;
import io.caxton.v1.VerifyFilesResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Calls to one node and no other; each is tried once. */
public final class ClusterNode {
  private static final Duration VIEW = Duration.ofSeconds(2);

  private final Calls calls;
  private final Node node;

  ClusterNode(Calls calls, Node node) {
    this.calls = calls;
    this.node = node;
  }

  public String address() {
    return node.address();
  }

  /** The node's own view; also without a quorum. */
  public CompletableFuture<GetNodeResponse> get() {
    FutureAnswer<GetNodeResponse> answer = new FutureAnswer<>(calls);
    new Request<>(
            calls,
            new NodeChoice.At(node),
            ClusterGrpc.getGetNodeMethod(),
            GetNodeRequest.getDefaultInstance(),
            answer,
            false,
            0,
            calls.timer().nanoTime() + VIEW.toNanos())
        .next();
    return answer;
  }

  /** The same as a value that also says why there is none. */
  public CompletableFuture<NodeStatus> status() {
    return get()
        .handle(
            (view, failure) ->
                new NodeStatus(
                    node.address(),
                    Optional.ofNullable(view),
                    failure instanceof CaxtonException e ? Optional.of(e) : Optional.empty()));
  }

  /** Writes a snapshot now; answered when it is durable, however long that takes. */
  public CompletableFuture<TakeSnapshotResponse> takeSnapshot() {
    return calls.ask(
        new NodeChoice.At(node),
        ClusterGrpc.getTakeSnapshotMethod(),
        TakeSnapshotRequest.getDefaultInstance(),
        Duration.ofMinutes(10).toNanos());
  }

  /** Reads all that the node has on disk, and finds what is damaged; however long that takes. */
  public CompletableFuture<VerifyFilesResponse> verifyFiles() {
    return calls.ask(
        new NodeChoice.At(node),
        ClusterGrpc.getVerifyFilesMethod(),
        VerifyFilesRequest.getDefaultInstance(),
        Duration.ofHours(1).toNanos());
  }

  /**
   * Reads its whole state as files, for a backup. The stream blocks, throws {@link CaxtonException}
   * if it breaks off, and must be closed.
   */
  public Stream<ExportSnapshotResponse> exportSnapshot(ExportSnapshotRequest request) {
    ClientCall<ExportSnapshotRequest, ExportSnapshotResponse> call =
        node.channel().newCall(ClusterGrpc.getExportSnapshotMethod(), CallOptions.DEFAULT);
    Iterator<ExportSnapshotResponse> parts = ClientCalls.blockingServerStreamingCall(call, request);
    return Stream.generate(() -> next(parts))
        .takeWhile(Optional::isPresent)
        .map(Optional::get)
        .onClose(() -> call.cancel("closed", null));
  }

  private static <T> Optional<T> next(Iterator<T> parts) {
    try {
      return parts.hasNext() ? Optional.of(parts.next()) : Optional.empty();
    } catch (RuntimeException broken) {
      throw CaxtonException.of(GrpcErrors.failure(broken, false).withDefinite(true));
    }
  }

  /** Tells it that a backup is whole whose state is so old. */
  public CompletableFuture<NoteBackupResponse> noteBackup(Duration age) {
    return calls.ask(
        new NodeChoice.At(node),
        ClusterGrpc.getNoteBackupMethod(),
        NoteBackupRequest.newBuilder().setAgeMillis(age.toMillis()).build(),
        VIEW.toNanos());
  }

  /** The digest of its state, once this position is applied. */
  public CompletableFuture<GetDigestResponse> digest(long minPosition) {
    return calls.ask(
        new NodeChoice.At(node),
        ClusterGrpc.getGetDigestMethod(),
        GetDigestRequest.newBuilder().setMinPosition(minPosition).build(),
        calls.config().callTimeout().toNanos());
  }

  /** For a drill: it takes no Raft traffic from these nodes for so long, a minute at most. */
  public CompletableFuture<CutOffResponse> cutOff(List<String> nodeIds, Duration time) {
    return calls.ask(
        new NodeChoice.At(node),
        ClusterGrpc.getCutOffMethod(),
        CutOffRequest.newBuilder()
            .addAllNodeIds(nodeIds)
            .setMillis(Math.toIntExact(time.toMillis()))
            .build(),
        0);
  }
}
