package io.caxton.server.grpc;

import io.caxton.server.backup.LastBackup;
import io.caxton.server.backup.SnapshotExport;
import io.caxton.server.engine.Views;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.v1.ExportSnapshotRequest;
import io.caxton.v1.ExportSnapshotResponse;
import io.caxton.v1.GetDigestRequest;
import io.caxton.v1.NoteBackupRequest;
import io.caxton.v1.NoteBackupResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The calls of {@link ClusterService} by which a backup is made. */
record BackupCalls(Views views, SnapshotExport export, LastBackup lastBackup, Executor blocking) {
  private static final long WAIT_MILLIS = 30_000;

  void exportSnapshot(
      ExportSnapshotRequest request, StreamObserver<ExportSnapshotResponse> observer) {
    ServerCallStreamObserver<ExportSnapshotResponse> call =
        (ServerCallStreamObserver<ExportSnapshotResponse>) observer;
    call.setOnCancelHandler(() -> {});
    blocking.execute(() -> send(request, call));
  }

  private void send(
      ExportSnapshotRequest request, ServerCallStreamObserver<ExportSnapshotResponse> call) {
    try {
      Reads.check(GetDigestRequest.newBuilder().setMinPosition(request.getMinPosition()).build());
      views
          .atPosition(request.getMinPosition())
          .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
          .join();
      export.send(
          Set.copyOf(request.getKnownFilesList()),
          part -> {
            Backpressure.awaitReady(call);
            call.onNext(part);
            return !call.isCancelled();
          });
      call.onCompleted();
    } catch (RuntimeException e) {
      call.onError(GrpcErrors.of(e));
    }
  }

  void noteBackup(NoteBackupRequest request, StreamObserver<NoteBackupResponse> call) {
    UnaryReplies.send(
        call,
        () ->
            CompletableFuture.runAsync(() -> lastBackup.note(request.getAgeMillis()), blocking)
                .thenApply(noted -> NoteBackupResponse.getDefaultInstance()));
  }
}
