package io.caxton.state.value;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.view.State;
import io.caxton.v1.KeptCall;
import io.caxton.v1.KeptStep;
import io.caxton.v1.Refusal;
import io.caxton.v1.SharedCell;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.SharedValue;
import io.caxton.v1.StoredWriter;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.VersionVector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The values of a frozen state, with the calls that were kept apart beyond it: what a merge of them
 * would give, but for the decisions of policies and for steps that will not count. For one thread.
 */
public final class ValueView {
  /** Of the heap, beside its name. */
  private static final int WRITER_BYTES = 200;

  private record Writer(String fleet, String name) {}

  /** A value and all its entries, as they are listed. */
  public record Whole(SharedValue value, List<SharedEntry> entries) {}

  private final State state;
  private final Map<String, Drafts> drafts = new HashMap<>();
  private final Map<Writer, StoredWriter> writers = new HashMap<>();
  private VersionVector has;

  public ValueView(State state) {
    this.state = state;
    has = state.header().getMerged();
  }

  /** Of the state below it. */
  public long position() {
    return state.position();
  }

  /** About what it takes of the heap beside the state. */
  public long bytes() {
    long bytes = (long) writers.size() * WRITER_BYTES;
    for (Drafts fleet : drafts.values()) {
      bytes += fleet.changedBytes();
    }
    return bytes;
  }

  private Drafts drafts(String fleet) {
    return drafts.computeIfAbsent(
        Fleets.nameOf(fleet),
        name ->
            new Drafts(
                name,
                state.fleet(name).rows(FleetTable.VALUES)::get,
                value -> stored(name, value)::get));
  }

  private Map<CellKey, SharedCell> stored(String fleet, SharedValue value) {
    Map<CellKey, SharedCell> cells = new HashMap<>();
    Slots.all(state.fleet(fleet).rows(FleetTable.CELLS), value)
        .forEach(cell -> cells.put(CellKey.of(cell), cell));
    return cells;
  }

  /** Empty if it fits the values, or counts already. */
  public Optional<Refusal> check(UpdateValuesRequest update) {
    StoredWriter writer = writer(update.getFleet(), update.getWriter());
    return Numbers.has(writer, update.getNumber())
        ? Writers.checkFingerprint(writer, update)
        : drafts(update.getFleet()).check(update.getUpdatesList());
  }

  /** No effect if it has the call. */
  public void add(KeptCall call) {
    if (VersionVectors.has(has, call.getDot())) {
      return;
    }
    has = VersionVectors.with(has, call.getDot());
    if (call.hasUpdate()) {
      add(
          call.getUpdate().getFleet(),
          call.getUpdate().getUpdatesList(),
          Stamp.of(call, Stamp.UNMERGED),
          call.getUpdate().getFingerprint());
    }
    for (KeptStep step : call.getSteps().getStepsList()) {
      if (step.getMalformed().isEmpty()) {
        add(
            call.getSteps().getFleet(),
            step.getCommit().getUpdatesList(),
            Stamp.of(step, Stamp.UNMERGED),
            0);
      }
    }
  }

  private void add(String fleet, List<SharedUpdate> updates, Stamp stamp, long fingerprint) {
    String name = stamp.write().getWriter();
    StoredWriter writer = writer(fleet, name);
    if (Numbers.has(writer, stamp.write().getNumber())) {
      drafts(fleet).repeat(updates, stamp);
      return;
    }
    if (!name.isEmpty()) {
      writers.put(
          new Writer(Fleets.nameOf(fleet), name),
          Numbers.with(writer, stamp.write().getNumber()).setFingerprint(fingerprint).build());
    }
    drafts(fleet).apply(updates, stamp);
  }

  private StoredWriter writer(String fleet, String name) {
    StoredWriter writer = writers.get(new Writer(Fleets.nameOf(fleet), name));
    return writer != null
        ? writer
        : state
            .fleet(fleet)
            .rows(FleetTable.WRITERS)
            .getOrDefault(name, StoredWriter.getDefaultInstance());
  }

  /** Empty if there is no such value. */
  public Optional<Whole> get(String fleet, String name) {
    if (drafts(fleet).row(name) == null) {
      return Optional.empty();
    }
    Draft draft = drafts(fleet).of(name);
    Stream<SharedCell> unchanged =
        Slots.all(state.fleet(fleet).rows(FleetTable.CELLS), draft.before()).stream()
            .filter(cell -> !draft.changed().containsKey(CellKey.of(cell)));
    List<SharedEntry> entries =
        Stream.concat(unchanged, draft.changed().values().stream())
            .filter(cell -> !CellKey.isEmpty(cell))
            .sorted(CellKey.ORDER)
            .map(cell -> Rules.entry(draft.before(), cell))
            .toList();
    return Optional.of(new Whole(draft.after(), entries));
  }
}
