package io.caxton.state.saga;

import com.google.protobuf.ByteString;
import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.index.SagaKeys;
import io.caxton.state.label.Labels;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.ListSagasRequest;
import io.caxton.v1.Saga;
import java.util.stream.Stream;

/** Lists of sagas. */
public final class SagaReads {
  private SagaReads() {}

  /** The matching sagas without payloads, sorted by id; page and read options are not looked at. */
  public static Stream<Keyed<Saga>> list(State state, ListSagasRequest request, ByteString after) {
    return state
        .fleet(request.getFleet())
        .table(FleetTable.SAGAS)
        .scanAfter(index(request).textPrefix(request.getIdPrefix()).build(), after)
        .filter(row -> matches(row.item(), request))
        .map(row -> row.map(Feed::strip));
  }

  private static IndexKey index(ListSagasRequest request) {
    if (request.getHeld()) {
      return SagaKeys.held();
    }
    return request.getStatesCount() == 1 ? SagaKeys.inState(request.getStates(0)) : RowKeys.byId();
  }

  private static boolean matches(Saga saga, ListSagasRequest request) {
    return (request.getStatesCount() == 0 || request.getStatesList().contains(saga.getState()))
        && Labels.match(saga.getLabelsList(), request.getLabelsList());
  }
}
