package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import java.util.ArrayList;
import java.util.List;

/** The secondary indexes of runs and effects. They let commands avoid reading recorded results. */
public final class HistoryKeys {
  private HistoryKeys() {}

  public static List<byte[]> of(StoredRun run) {
    List<byte[]> keys = RowKeys.due(run.getDueWallMillis(), run.getOrder());
    keys.add(RowKeys.byAge().number(run.getOrder()).build());
    if (run.getParts() > 0) {
      keys.add(StreamKeys.of(run.getOrder(), 1, run.getParts(), run.getPartsBytes()));
    }
    return keys;
  }

  public static List<byte[]> of(RecordedEffect effect) {
    String runId = effect.getRunId();
    List<byte[]> keys = new ArrayList<>(2);
    keys.add(
        effect(runId, effect.getKey())
            .number(effect.getBegunPosition())
            .number(effect.getIndex())
            .build());
    if (effect.getState() == EffectState.EFFECT_STATE_BEGUN) {
      keys.add(intents(runId).text(effect.getKey()).build());
    }
    if (effect.getFailures() > 0 || effect.getUnknowns() > 0) {
      keys.add(unsuccessful(runId).number(effect.getIndex()).build());
    }
    return keys;
  }

  /** The prefix of one effect's key, which ends with {@link #begunPosition} and {@link #index}. */
  public static IndexKey effect(String runId, String key) {
    return RowKeys.ownedBy(runId).text(key);
  }

  public static long begunPosition(byte[] effectKey) {
    return IndexKey.numberFromEnd(effectKey, 1);
  }

  public static int index(byte[] effectKey) {
    return (int) IndexKey.numberFromEnd(effectKey, 0);
  }

  /** The prefix of a run's effects that have begun and have no outcome yet. */
  public static IndexKey intents(String runId) {
    return IndexKey.of('i').text(runId).partition();
  }

  /** The prefix of a run's effects with a try that failed or had an unknown outcome. */
  public static IndexKey unsuccessful(String runId) {
    return IndexKey.of('u').text(runId).partition();
  }
}
