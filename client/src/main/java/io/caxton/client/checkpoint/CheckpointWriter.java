package io.caxton.client.checkpoint;

import com.google.protobuf.ByteString;
import io.caxton.client.call.Calls;
import io.caxton.v1.BeginCheckpointRequest;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.CheckpointsGrpc;
import io.caxton.v1.FinishCheckpointRequest;
import io.caxton.v1.PutCheckpointChunkRequest;
import io.caxton.v1.StateReference;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Saves one checkpoint: begins, puts chunk after chunk, finishes. Blocks. */
public final class CheckpointWriter {
  private static final int CHUNK_BYTES = 1 << 20;

  private final Calls calls;
  private final FinishCheckpointRequest what;

  /**
   * @param what whose checkpoint it is, and all that is said of the state
   */
  public CheckpointWriter(Calls calls, FinishCheckpointRequest what) {
    this.calls = calls;
    this.what = what;
  }

  public Checkpoint save(InputStream state) {
    try {
      return upload(
          calls.references().codec().isEmpty()
              ? state
              : calls.envelopes().seal(ByteString.readFrom(state), Optional.empty()).newInput());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Checkpoint upload(InputStream state) {
    long uploadId = begin();
    RunningHash hash = new RunningHash();
    long bytes = 0;
    int index = 0;
    ByteString chunk;
    while (!(chunk = next(state)).isEmpty()) {
      put(uploadId, index++, chunk);
      hash.add(chunk);
      bytes += chunk.size();
    }
    return finish(request(uploadId).setSizeBytes(bytes).setSha256(hash.value()));
  }

  public Checkpoint saveReference(StateReference where) {
    return finish(request(begin()).setReference(where));
  }

  private static ByteString next(InputStream state) {
    try {
      byte[] bytes = state.readNBytes(CHUNK_BYTES);
      return ByteString.copyFrom(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long begin() {
    return calls
        .mutate(
            CheckpointsGrpc.getBeginCheckpointMethod(),
            call ->
                BeginCheckpointRequest.newBuilder()
                    .setCall(call)
                    .setFleet(what.getFleet())
                    .setAgentId(what.getAgentId())
                    .setEpoch(what.getEpoch())
                    .build(),
            0)
        .join()
        .getUploadId();
  }

  private void put(long uploadId, int index, ByteString chunk) {

    calls
        .mutate(
            CheckpointsGrpc.getPutCheckpointChunkMethod(),
            call ->
                PutCheckpointChunkRequest.newBuilder()
                    .setCall(call)
                    .setFleet(what.getFleet())
                    .setAgentId(what.getAgentId())
                    .setEpoch(what.getEpoch())
                    .setUploadId(uploadId)
                    .setIndex(index)
                    .setData(chunk)
                    .build(),
            0)
        .join();
  }

  private FinishCheckpointRequest.Builder request(long uploadId) {
    return what.toBuilder().setUploadId(uploadId);
  }

  private Checkpoint finish(FinishCheckpointRequest.Builder request) {
    return calls
        .mutate(
            CheckpointsGrpc.getFinishCheckpointMethod(),
            call -> request.clone().setCall(call).build(),
            0)
        .join()
        .getCheckpoint();
  }
}
