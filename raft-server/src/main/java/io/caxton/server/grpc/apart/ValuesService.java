package io.caxton.server.grpc.apart;

import io.caxton.server.access.Principal;
import io.caxton.server.apart.Apart;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.read.PinnedLists;
import io.caxton.state.Commands;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.value.ValueView;
import io.caxton.state.view.State;
import io.caxton.v1.Apartness;
import io.caxton.v1.Command;
import io.caxton.v1.GetValueRequest;
import io.caxton.v1.GetValueResponse;
import io.caxton.v1.KeptCall;
import io.caxton.v1.ListValuesRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.SharedValue;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.ValuesGrpc;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Shared values over gRPC. */
public final class ValuesService extends ValuesGrpc.ValuesImplBase {
  private final Writes writes;
  private final Reads reads;
  private final Apart apart;

  public ValuesService(Writes writes, Reads reads, ReadCalls calls, Apart apart) {
    this.writes = writes;
    this.reads = reads;
    this.apart = apart;
    calls.list(ValuesGrpc.getListValuesMethod(), ValuesService::listValues);
  }

  @Override
  public void updateValues(UpdateValuesRequest request, StreamObserver<UpdateValuesResponse> call) {
    Command command = Principal.command().setUpdateValues(request).build();
    Optional<Apartness> part = apart.now().filter(now -> request.getAllowApart());
    if (part.isEmpty()) {
      writes.answer(call, command, result -> result.reply().getUpdateValues());
      return;
    }
    UnaryReplies.send(
        call,
        () -> {
          RefusedException.throwIf(Commands.check(command));
          return apart
              .keep(KeptCall.newBuilder().setUpdate(request).build(), part.get())
              .thenApply(kept -> UpdateValuesResponse.newBuilder().setApart(kept).build());
        });
  }

  @Override
  public void getValue(GetValueRequest request, StreamObserver<GetValueResponse> call) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    UnaryReplies.send(
        call,
        () -> {
          reads.admit(request);
          Optional<Apartness> part = apart.now().filter(now -> request.getAllowApart());
          GetValueResponse.Builder response = GetValueResponse.newBuilder();
          part.ifPresent(response::setApart);
          if (part.isEmpty() || !PinnedLists.isFirst(request.getPage())) {
            return page(
                request,
                request.getRead(),
                state -> new ValueView(state).get(request.getFleet(), request.getName()),
                response,
                gone);
          }
          ReadOptions here =
              ReadOptions.newBuilder().setConsistency(ReadOptions.Consistency.STALE).build();
          return apart
              .get(request.getFleet(), request.getName())
              .thenCompose(whole -> page(request, here, state -> whole, response, gone));
        });
  }

  private CompletableFuture<GetValueResponse> page(
      GetValueRequest request,
      ReadOptions options,
      Function<State, Optional<ValueView.Whole>> value,
      GetValueResponse.Builder response,
      CompletableFuture<Void> gone) {
    return reads.page(
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        options,
        state -> {
          ValueView.Whole whole =
              value
                  .apply(state)
                  .orElseThrow(() -> RefusedException.notFound("value", request.getName()));
          response.setValue(whole.value());
          return whole.entries();
        },
        slice ->
            response
                .setInfo(slice.info())
                .addAllEntries(slice.items())
                .setNextPageToken(slice.nextToken())
                .build(),
        gone);
  }

  private static List<SharedValue> listValues(State state, ListValuesRequest request) {
    return state.fleet(request.getFleet()).rows(FleetTable.VALUES).values().stream()
        .filter(value -> value.getName().startsWith(request.getNamePrefix()))
        .sorted(Comparator.comparing(SharedValue::getName))
        .toList();
  }
}
