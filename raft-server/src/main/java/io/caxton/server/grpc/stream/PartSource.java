package io.caxton.server.grpc.stream;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.server.error.RefusedException;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Part;
import io.caxton.v1.PartSpan;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import java.util.Optional;

/** Where the parts of a task come from. */
public final class PartSource implements SequencePump.Source<ReadPartsResponse> {
  /**
   * No scope has this name, so the handler appends to that text instead of comparing its own with
   * it.
   */
  private static final String EARLIER_RUN = "earlier run";

  private final ReadPartsRequest request;
  private volatile StoredRun latest = StoredRun.getDefaultInstance();
  // The last one for good; -1 until the task was seen to have ended.
  private volatile long endSeq = -1;

  public PartSource(ReadPartsRequest request) {
    this.request = request;
  }

  @Override
  public SequencePump.Range range(State state) {
    Task task =
        state
            .taskRow(request.getFleet(), request.getTaskId())
            .orElseThrow(() -> RefusedException.notFound("task", request.getTaskId()));
    StoredRun run =
        task.getRunId().isEmpty()
            ? StoredRun.getDefaultInstance()
            : state.fleet(request.getFleet()).rows(FleetTable.RUNS).get(task.getRunId());
    if (run == null) {
      throw RefusedException.of(
          ErrorReason.EVENTS_TRIMMED,
          "the task has finished and its streamed output is no longer retained: read "
              + "the task's result instead");
    }
    if (TaskPhase.isFinished(task)) {
      endSeq = run.getParts();
    }
    latest = run;
    return new SequencePump.Range(run.getOrder(), run.getDeletedParts() + 1, run.getParts());
  }

  @Override
  public long start(SequencePump.Range range, long from) {
    return from <= 1 ? latest.getHiddenParts() + 1 : from;
  }

  @Override
  public boolean endsAt(long lastSeq) {
    return lastSeq == endSeq;
  }

  @Override
  public String item() {
    return "part";
  }

  @Override
  public SequencePump.Page<ReadPartsResponse> page() {
    ReadPartsResponse.Builder response = ReadPartsResponse.newBuilder();
    return new SequencePump.Page<>() {
      @Override
      public void add(byte[] array, int offset, int length) throws InvalidProtocolBufferException {
        Part part = Part.parser().parseFrom(array, offset, length);
        response.addParts(
            part.getSeq() > latest.getEarlierParts()
                ? part
                : part.toBuilder()
                    .clearSpans()
                    .addSpans(
                        PartSpan.newBuilder()
                            .setSpeaker(EARLIER_RUN)
                            .setBytes(part.getBody().size() + part.getDecryptedBytes()))
                    .build());
      }

      @Override
      public ReadPartsResponse build(Optional<ReadInfo> info, long lastSeq) {
        return response.setLastSeq(lastSeq).setEnded(endsAt(lastSeq)).build();
      }
    };
  }
}
