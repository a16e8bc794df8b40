package io.caxton.state.conflict;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.index.RowKeys;
import io.caxton.state.replica.IndexedRows;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Conflict;
import io.caxton.v1.ConflictKind;
import java.util.Optional;

/** The conflicts of all fleets. */
public final class ConflictStore {

  private final Replica replica;
  private final IndexedRows<Conflict> rows;
  private int raised;

  public ConflictStore(Replica replica) {
    this.replica = replica;
    rows = new IndexedRows<>(replica, FleetTable.CONFLICTS, Conflict::getId);
  }

  /** Rises with each new conflict; only its difference within one command means something. */
  public int raised() {
    return raised;
  }

  /** Null if there is none. */
  public Conflict get(Fleet fleet, String id) {
    return rows.get(fleet, id);
  }

  public Optional<Conflict> open(Fleet fleet, String id) {
    return Optional.ofNullable(get(fleet, id)).filter(Conflict::getOpen);
  }

  /** It waits for a decision; one that is open under its id gets its sides. */
  public void raise(Fleet fleet, Conflict conflict) {
    put(fleet, numbered(fleet, conflict).setOpen(true));
  }

  /** It was decided as it came. */
  public void note(Fleet fleet, Conflict conflict, String by, String decision) {
    decide(fleet, numbered(fleet, conflict).build(), by, decision);
  }

  public void decide(Fleet fleet, Conflict conflict, String by, String decision) {
    put(fleet, conflict.toBuilder().setOpen(false).setDecidedBy(by).setDecision(decision));
  }

  public void valueDeleted(Fleet fleet, String name) {
    rows.scan(fleet, RowKeys.byId().textPrefix(name + '/'))
        .filter(
            row ->
                row.getKind() == ConflictKind.CONFLICT_KIND_FIELD && row.getSubject().equals(name))
        .toList()
        .forEach(row -> decide(fleet, row, "the deletion of its value", ""));
  }

  private Conflict.Builder numbered(Fleet fleet, Conflict conflict) {
    Optional<Conflict> before = open(fleet, conflict.getId());
    raised += before.isEmpty() ? 1 : 0;
    return conflict.toBuilder()
        .setOrder(before.isEmpty() ? replica.progress().nextOrder() : before.get().getOrder());
  }

  private void put(Fleet fleet, Conflict.Builder conflict) {
    rows.put(
        fleet,
        conflict
            .setRevision(replica.progress().position())
            .setWallMillis(replica.progress().wallMillis())
            .build());
    replica.feed().add(fleet.name(), conflict.clearStep().build());
  }

  /** After a load. */
  public void rebuild(Fleet fleet) {
    rows.rebuild(fleet);
  }

  /** Forgets the one that was decided longest ago, if that is due. */
  public boolean sweepFirst() {
    return rows.sweepFirst(rows::remove);
  }
}
