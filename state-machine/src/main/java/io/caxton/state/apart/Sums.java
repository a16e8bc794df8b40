package io.caxton.state.apart;

import io.caxton.state.fleet.Fleets;
import io.caxton.state.value.ValueChecks;
import io.caxton.v1.FieldChange;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.SharedUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Gathers kept calls into one batch in which all adds to a counter are one. Each call stays, so
 * that it counts once; those that do nothing but add lose their updates to the latest of them.
 */
public final class Sums {
  private record Name(String fleet, String value) {}

  private record Counter(String field, String key) {}

  private static final class Value {
    final Map<Counter, long[]> counters = new LinkedHashMap<>();
    int latest;
  }

  private final List<KeptCall> calls = new ArrayList<>();
  private final Map<Name, Value> values = new LinkedHashMap<>();
  private long adds;
  private int counters;
  private int otherItems;
  private long bytes;

  /** Its changes or steps; one at least, for its dot and its number. */
  public static int items(KeptCall call) {
    return Math.max(
        1,
        ValueChecks.changes(call.getUpdate().getUpdatesList()) + call.getSteps().getStepsCount());
  }

  public void add(KeptCall call) {
    if (!onlyAdds(call)) {
      keep(call);
      return;
    }
    keep(call.toBuilder().setUpdate(call.getUpdate().toBuilder().clearUpdates()).build());
    String fleet = Fleets.nameOf(call.getUpdate().getFleet());
    for (SharedUpdate update : call.getUpdate().getUpdatesList()) {
      sum(new Name(fleet, update.getName()), update.getChangesList());
    }
  }

  private void keep(KeptCall call) {
    calls.add(call);
    otherItems += items(call);
    bytes += call.getSerializedSize();
  }

  private static boolean onlyAdds(KeptCall call) {
    for (SharedUpdate update : call.getUpdate().getUpdatesList()) {
      for (FieldChange change : update.getChangesList()) {
        if (!change.hasAdd()) {
          return false;
        }
      }
    }
    return call.hasUpdate();
  }

  /** Of the last call. */
  private void sum(Name name, List<FieldChange> changes) {
    Value value = values.computeIfAbsent(name, first -> new Value());
    if (value.counters.isEmpty()
        || calls.getLast().getWallMillis() > calls.get(value.latest).getWallMillis()) {
      value.latest = calls.size() - 1;
    }
    for (FieldChange change : changes) {
      Counter counter = new Counter(change.getField(), change.getKey());
      long[] sum = value.counters.get(counter);
      if (sum == null) {
        value.counters.put(counter, new long[] {change.getAdd()});
        counters++;
        bytes += change.getSerializedSize() + name.value().length();
      } else {
        sum[0] += change.getAdd();
      }
    }
    adds += changes.size();
  }

  /** What the batch costs to merge, at most. */
  public int cost() {
    return otherItems + counters;
  }

  /** About those of the batch. */
  public long bytes() {
    return bytes;
  }

  /** The changes that the batch is spared. */
  public long spared() {
    return adds - counters;
  }

  /** Without a report. */
  public MergeApart.Builder batch() {
    MergeApart.Builder batch =
        MergeApart.newBuilder().addAllCalls(calls).setSummedChanges(spared());
    values.forEach(
        (name, value) -> {
          SharedUpdate.Builder update =
              batch.getCallsBuilder(value.latest).getUpdateBuilder().addUpdatesBuilder();
          update.setName(name.value());
          value.counters.forEach(
              (counter, sum) ->
                  update
                      .addChangesBuilder()
                      .setField(counter.field())
                      .setKey(counter.key())
                      .setAdd(sum[0]));
        });
    return batch;
  }
}
