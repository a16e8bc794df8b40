package io.caxton.state.run;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Task;
import java.util.Iterator;

/** Tells a parent whether its failed child may have acted without knowing it. */
final class ChildDoubt {
  /** Beyond this many bytes of retried entries, doubt is presumed. */
  private static final int READ_BYTES_MAX = 1 << 20;

  private ChildDoubt() {}

  static boolean of(Replica replica, Fleet fleet, EffectStore effects, Task child) {
    String runId = child.getRunId();
    if (!replica.progress().hasSafeguards() || !TaskPhase.isDeadLetter(child) || runId.isEmpty()) {
      return false;
    }
    if (fleet.hasKey(FleetTable.EFFECTS, HistoryKeys.intents(runId).build())) {
      return true;
    }
    Iterator<RecordedEffect> entries =
        effects.rows.scan(fleet, HistoryKeys.unsuccessful(runId)).iterator();
    for (long bytes = 0; entries.hasNext() && bytes < READ_BYTES_MAX; ) {
      RecordedEffect entry = replica.work().read(entries.next());
      if (entry.getState() == EffectState.EFFECT_STATE_UNKNOWN || entry.getInDoubt()) {
        return true;
      }
      bytes += entry.getSerializedSize();
    }
    return entries.hasNext();
  }
}
