package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.Saga;
import io.caxton.v1.SagaState;
import io.caxton.v1.SagaStepState;
import java.util.List;

/** The secondary indexes of sagas. All except the timer are sorted by id. */
public final class SagaKeys {
  /** How long a finished saga is retained, in milliseconds of tick. */
  public static final long RETENTION_MILLIS = 3_600_000;

  private SagaKeys() {}

  public static List<byte[]> of(Saga saga) {
    List<byte[]> keys =
        RowKeys.due(
            saga.getOrder() == 0 ? 0 : saga.getFinishedTick() + RETENTION_MILLIS, saga.getOrder());
    keys.add(RowKeys.byId().text(saga.getId()).build());
    keys.add(inState(saga.getState()).text(saga.getId()).build());
    if (saga.getStepsList().stream()
        .anyMatch(step -> step.getState() == SagaStepState.SAGA_STEP_STATE_HELD)) {
      keys.add(held().text(saga.getId()).build());
    }
    return keys;
  }

  public static IndexKey inState(SagaState state) {
    return IndexKey.of('s').partition().small(state.getNumber());
  }

  public static IndexKey held() {
    return IndexKey.of('h').partition();
  }
}
