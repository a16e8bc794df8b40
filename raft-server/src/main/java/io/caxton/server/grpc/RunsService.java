package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.stream.BodyStreams;
import io.caxton.server.grpc.stream.PartSource;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.run.ForkPlan;
import io.caxton.state.run.HistoryReads;
import io.caxton.state.run.RunReads;
import io.caxton.state.view.State;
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
import io.caxton.v1.Task;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/** Runs over gRPC. */
final class RunsService extends RunsGrpc.RunsImplBase {
  private final Reads reads;
  private final BodyStreams bodies;

  RunsService(Reads reads, BodyStreams bodies) {
    this.reads = reads;
    this.bodies = bodies;
  }

  @Override
  public void listEffects(ListEffectsRequest request, StreamObserver<ListEffectsResponse> call) {
    (RunReads.isOfOneRun(request) ? reads.prompt() : reads)
        .answerStream(
            call,
            request,
            request.toBuilder().clearPage().clearRead().build(),
            request.getPage(),
            request.getRead(),
            state -> effects(state, request),
            slice ->
                ListEffectsResponse.newBuilder()
                    .setInfo(slice.info())
                    .addAllEffects(slice.items())
                    .setNextPageToken(slice.nextToken())
                    .build());
  }

  private static Stream<RecordedEffect> effects(State state, ListEffectsRequest request) {
    if (request.hasTaskId() && state.task(request.getFleet(), request.getTaskId()).isEmpty()) {
      throw RefusedException.notFound("task", request.getTaskId());
    }
    return RunReads.effects(state.fleet(request.getFleet()), request);
  }

  @Override
  public void getRun(GetRunRequest request, StreamObserver<GetRunResponse> call) {
    // Filled only by the read for the first page.
    GetRunResponse.Builder head = GetRunResponse.newBuilder();
    reads
        .prompt()
        .answerStream(
            call,
            request,
            request.toBuilder().clearPage().clearRead().build(),
            request.getPage(),
            request.getRead(),
            state -> {
              FleetView fleet = state.fleet(request.getFleet());
              RunSummary run =
                  HistoryReads.summary(fleet, request)
                      .orElseThrow(
                          () ->
                              request.getTaskId().isEmpty()
                                  ? RefusedException.notFound("run", request.getRunId())
                                  : RefusedException.notFound("task", request.getTaskId()));
              head.setRun(run);
              return HistoryReads.entries(fleet, run.getRunId(), request);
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
        state -> {
          Task task =
              state
                  .task(request.getFleet(), request.getTaskId())
                  .orElseThrow(() -> RefusedException.notFound("task", request.getTaskId()));
          ForkPlan plan = ForkPlan.of(state.fleet(request.getFleet()), task, request.getFromKey());
          RefusedException.throwIf(plan.check());
          head.setNeedsPayload(plan.needsPayload());
          return plan.preview();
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
