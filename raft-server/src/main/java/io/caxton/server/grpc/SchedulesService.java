package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.schedule.BadSpecException;
import io.caxton.server.schedule.Instants;
import io.caxton.state.schedule.ScheduleReads;
import io.caxton.state.view.State;
import io.caxton.v1.Command;
import io.caxton.v1.GetScheduleRequest;
import io.caxton.v1.GetScheduleResponse;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.PutScheduleResponse;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.SchedulesGrpc;
import io.grpc.stub.StreamObserver;

/** Schedules over gRPC. */
final class SchedulesService extends SchedulesGrpc.SchedulesImplBase {
  private static final String SPEC = "schedule.spec.";

  private final Writes writes;

  SchedulesService(Writes writes, ReadCalls calls) {
    this.writes = writes;
    calls.lookUp(SchedulesGrpc.getGetScheduleMethod(), SchedulesService::getSchedule);
    calls.list(SchedulesGrpc.getListSchedulesMethod(), ScheduleReads::list);
  }

  @Override
  public void putSchedule(PutScheduleRequest request, StreamObserver<PutScheduleResponse> call) {
    Command command = Principal.command().setPutSchedule(request).build();
    UnaryReplies.send(
        call,
        () -> {
          writes.check(command);
          checkCron(request.getSchedule().getSpec());
          return writes.propose(command).thenApply(result -> result.reply().getPutSchedule());
        });
  }

  /** Not part of the form: replicas take what a leader took, whatever they can read themselves. */
  private static void checkCron(ScheduleSpec spec) {
    if (!spec.hasCron()) {
      return;
    }
    try {
      if (Instants.of(spec).after(0).isEmpty()) {
        throw RefusedException.invalid(
            SPEC + "cron.expression",
            "\""
                + spec.getCron().getExpression()
                + "\" never matches a date: none of its months has that day");
      }
    } catch (BadSpecException e) {
      throw RefusedException.invalid(SPEC + e.field(), e.getMessage());
    }
  }

  private static GetScheduleResponse.Builder getSchedule(State state, GetScheduleRequest request) {
    return GetScheduleResponse.newBuilder()
        .setSchedule(
            state
                .schedule(request.getFleet(), request.getScheduleId())
                .orElseThrow(() -> RefusedException.notFound("schedule", request.getScheduleId())));
  }
}
