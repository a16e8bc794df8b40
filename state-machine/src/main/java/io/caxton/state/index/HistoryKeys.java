package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSignal;
import java.util.ArrayList;
import java.util.List;

/** The secondary indexes of runs and effects. They let commands avoid reading recorded results. */
public final class HistoryKeys {
  private HistoryKeys() {}

  public static List<byte[]> of(StoredRun run) {
    List<byte[]> keys = RowKeys.due(run.getDueWallMillis(), run.getOrder());
    keys.add(RowKeys.byAge().number(run.getOrder()).build());
    if (run.getParts() > 0) {
      keys.add(
          StreamKeys.of(
              run.getOrder(),
              run.getDeletedParts() + 1,
              run.getParts() - run.getDeletedParts(),
              run.getPartsBytes()));
    }
    return keys;
  }

  public static List<byte[]> of(RecordedEffect effect) {
    String runId = effect.getRunId();
    List<byte[]> keys = new ArrayList<>(2);
    IndexKey byKey = effect(runId, effect.getKey());
    if (effect.getEndedWallMillis() != 0) {
      byKey.number(effect.getEndedWallMillis()).number(effect.getEndedPosition());
    }
    keys.add(byKey.number(effect.getBegunPosition()).number(effect.getIndex()).build());
    if (effect.getState() == EffectState.EFFECT_STATE_BEGUN) {
      keys.add(intents(runId).text(effect.getKey()).build());
    }
    if (effect.getState() == EffectState.EFFECT_STATE_WAITING) {
      keys.add(waiting(runId).number(effect.getIndex()).build());
    }
    if (effect.getOutcome() != 0 && mayBeNewToHandler(effect)) {
      keys.add(outcomes(runId).number(effect.getOutcome()).build());
    }
    if (effect.getFailures() > 0 || effect.getUnknowns() > 0 || effect.getInDoubt()) {
      keys.add(unsuccessful(runId).number(effect.getIndex()).build());
    }
    return keys;
  }

  private static boolean mayBeNewToHandler(RecordedEffect entry) {
    return switch (entry.getKind()) {
      case ENTRY_KIND_STEP, ENTRY_KIND_VALUE -> false;
      case ENTRY_KIND_EFFECT -> !entry.getSettled().isEmpty();
      default -> true;
    };
  }

  /** The prefix of the entries that the cluster or an operator has settled, by outcome number. */
  public static IndexKey outcomes(String runId) {
    return IndexKey.of('c').text(runId).partition();
  }

  public static List<byte[]> of(StoredSignal signal) {
    List<byte[]> keys = new ArrayList<>(2);
    if (!signal.getId().isEmpty()) {
      keys.add(signalWithId(signal.getRunId(), signal.getId()).build());
    }
    if (!signal.getConsumed()) {
      keys.add(
          buffered(signal.getRunId()).text(signal.getName()).number(signal.getIndex()).build());
    }
    return keys;
  }

  public static IndexKey signalWithId(String runId, String id) {
    return RowKeys.ownedBy(runId).text(id);
  }

  /** The prefix of a run's unconsumed signals, by name and order of arrival. */
  public static IndexKey buffered(String runId) {
    return IndexKey.of('b').text(runId).partition();
  }

  /** The prefix of a run's entries that are waiting. */
  public static IndexKey waiting(String runId) {
    return IndexKey.of('w').text(runId).partition();
  }

  /**
   * The prefix of one entry's key. The time and position of its outcome follow if it has both, and
   * then {@link #begunPosition} and {@link #index}.
   */
  public static IndexKey effect(String runId, String key) {
    return RowKeys.ownedBy(runId).text(key);
  }

  public static boolean hasEnd(byte[] effectKey, byte[] prefix) {
    return effectKey.length == prefix.length + 4 * Long.BYTES;
  }

  public static long endedWallMillis(byte[] effectKey) {
    return IndexKey.numberFromEnd(effectKey, 3);
  }

  public static long endedPosition(byte[] effectKey) {
    return IndexKey.numberFromEnd(effectKey, 2);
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

  /**
   * The prefix of a run's effects with a try that failed or had an unknown outcome, and of its
   * children in doubt.
   */
  public static IndexKey unsuccessful(String runId) {
    return IndexKey.of('u').text(runId).partition();
  }
}
