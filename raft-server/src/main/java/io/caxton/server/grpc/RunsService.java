package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.PartSource;
import io.caxton.server.grpc.wait.WaitingClaims;
import io.caxton.server.read.PinnedLists;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.run.ForkPlan;
import io.caxton.state.run.HistoryReads;
import io.caxton.state.run.RunReads;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.PreviewForkResponse;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.ReadPartsResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunSummary;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.StoredRun;
import io.caxton.v1.Task;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs over gRPC. */
final class RunsService extends RunsGrpc.RunsImplBase {
  private final Reads reads;
  private final BodyStreams bodies;
  private final WaitingClaims claims;

  RunsService(Reads reads, BodyStreams bodies, WaitingClaims claims) {
    this.reads = reads;
    this.bodies = bodies;
    this.claims = claims;
  }

  @Override
  public void advanceRuns(AdvanceRunsRequest request, StreamObserver<AdvanceRunsResponse> call) {
    UnaryReplies.send(call, () -> claims.advance(request));
  }

  @Override
  public void listEffects(ListEffectsRequest request, StreamObserver<ListEffectsResponse> call) {
    ListEffectsRequest query = request.toBuilder().clearPage().clearRead().build();
    Function<PinnedLists.Slice<RecordedEffect>, ListEffectsResponse> response =
        slice ->
            ListEffectsResponse.newBuilder()
                .setInfo(slice.info())
                .addAllEffects(slice.items())
                .setNextPageToken(slice.nextToken())
                .build();
    if (RunReads.isOfOneRun(request)) {
      reads.answerHistory(
          call,
          request,
          query,
          request.getPage(),
          request.getRead(),
          (state, after) -> effects(state, request, after),
          response);
    } else {
      reads.answerStream(
          call,
          request,
          query,
          request.getPage(),
          request.getRead(),
          (state, after) -> RunReads.effects(state.fleet(request.getFleet()), request, after),
          response);
    }
  }

  private static Stream<Keyed<RecordedEffect>> effects(
      State state, ListEffectsRequest request, ByteString after) {
    FleetView fleet = state.fleet(request.getFleet());
    String runId =
        request.hasRunId()
            ? request.getRunId()
            : state
                .taskRow(request.getFleet(), request.getTaskId())
                .orElseThrow(() -> RefusedException.notFound("task", request.getTaskId()))
                .getRunId();
    return ofSameRun(fleet, runId, after, rest -> RunReads.effects(fleet, request, rest));
  }

  /** A history must not end early, or continue with another run that has taken over the task id. */
  private static Stream<Keyed<RecordedEffect>> ofSameRun(
      FleetView fleet,
      String runId,
      ByteString after,
      Function<ByteString, Stream<Keyed<RecordedEffect>>> entries) {
    ByteString run =
        Keyed.keyOf(
            fleet
                .rows(FleetTable.RUNS)
                .getOrDefault(runId, StoredRun.getDefaultInstance())
                .getOrder());
    if (!after.isEmpty() && !after.startsWith(run)) {
      throw RefusedException.of(
          ErrorReason.NOT_FOUND,
          "page.token: the run was deleted or redriven after its first page was read; start again"
              + " from the first page");
    }
    return Keyed.section(run, after, entries);
  }

  @Override
  public void getRun(GetRunRequest request, StreamObserver<GetRunResponse> call) {
    // Filled only by the read for the first page.
    GetRunResponse.Builder head = GetRunResponse.newBuilder();
    reads.answerHistory(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) -> {
          FleetView fleet = state.fleet(request.getFleet());
          RunSummary run =
              HistoryReads.summary(fleet, request)
                  .orElseThrow(
                      () ->
                          request.getTaskId().isEmpty()
                              ? RefusedException.notFound("run", request.getRunId())
                              : RefusedException.notFound("task", request.getTaskId()));
          if (after.isEmpty()) {
            head.setRun(run);
          }
          return ofSameRun(
              fleet,
              run.getRunId(),
              after,
              rest -> HistoryReads.entries(fleet, run.getRunId(), request, rest));
        },
        slice ->
            head.clone()
                .setInfo(slice.info())
                .addAllEntries(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }

  @Override
  public void previewFork(PreviewForkRequest request, StreamObserver<PreviewForkResponse> call) {
    PreviewForkResponse.Builder head = PreviewForkResponse.newBuilder();
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) -> {
          Task task =
              state
                  .task(request.getFleet(), request.getTaskId())
                  .orElseThrow(() -> RefusedException.notFound("task", request.getTaskId()));
          ForkPlan plan = ForkPlan.of(state.fleet(request.getFleet()), task, request.getFromKey());
          RefusedException.throwIf(plan.check());
          head.setNeedsPayload(plan.needsPayload());
          return ofSameRun(state.fleet(request.getFleet()), task.getRunId(), after, plan::preview);
        },
        slice ->
            head.clone()
                .setInfo(slice.info())
                .addAllEntries(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }

  @Override
  public void readParts(ReadPartsRequest request, StreamObserver<ReadPartsResponse> call) {
    bodies.sequence(
        (ServerCallStreamObserver<ReadPartsResponse>) call,
        request,
        request.getRead(),
        new PartSource(request),
        new BodyStreams.Span(request.getFromSeq(), 0, true));
  }
}
