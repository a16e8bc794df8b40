package io.caxton.state.value;

import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;
import static io.caxton.state.frame.CommandKind.withoutCall;

import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetRows;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Priority;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.Table;
import io.caxton.v1.Command;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.DeclareValueResponse;
import io.caxton.v1.DeleteValueRequest;
import io.caxton.v1.DeleteValueResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FieldRule;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SharedValue;
import io.caxton.v1.UpdateValuesRequest;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.ValueChange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the frame knows of shared values. */
public final class ValueRoom implements Room {
  public static final List<CommandKind<ValueRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getDeclareValue, DeclareValueRequest::getCall)
              .policy(Footprint.BY_PRIORITY, ValueRoom::demand, Audit.of("name"))
              .with(ValueChecks::check, room -> room::declare),
          withoutCall(Priority.NEW_WORK, Command::getUpdateValues)
              .policy(Footprint.BY_PRIORITY, ValueRoom::demand, Audit.NONE)
              .with(ValueChecks::check, room -> room::update),
          ordinary(Command::getDeleteValue, DeleteValueRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("name"))
              .with(ValueChecks::check, room -> room::delete));

  private static final int VALUES_MAX = 100_000;

  private final Replica replica;
  private final ValueStore values;
  private final ConflictStore conflicts;

  public ValueRoom(Replica replica, ValueStore values, ConflictStore conflicts) {
    this.replica = replica;
    this.values = values;
    this.conflicts = conflicts;
  }

  private Reply declare(DeclareValueRequest request) {
    return replica.inFleet(request.getFleet(), fleet -> declare(fleet, request));
  }

  private Reply declare(Fleet fleet, DeclareValueRequest request) {
    Table<String, SharedValue> rows = fleet.rows(FleetTable.VALUES);
    SharedValue before = rows.get(request.getName());
    if (before == null && rows.size() >= VALUES_MAX) {
      return Refusals.reply(Refusals.limit("values", VALUES_MAX));
    }
    SharedValue.Builder value =
        before == null ? SharedValue.newBuilder().setName(request.getName()) : before.toBuilder();
    SortedMap<String, FieldRule> fields = new TreeMap<>();
    value.getFieldsList().forEach(field -> fields.put(field.getField(), field));
    for (FieldRule field : request.getFieldsList()) {
      FieldRule declared = fields.put(field.getField(), field);
      if (declared != null && !declared.equals(field)) {
        return Refusals.reply(
            Refusals.of(
                ErrorReason.ALREADY_EXISTS,
                String.format(
                    Locale.ROOT,
                    "field \"%s\" of value \"%s\" is %s; a rule never changes",
                    field.getField(),
                    request.getName(),
                    Rules.describe(declared))));
      }
    }
    if (fields.size() > ValueChecks.FIELDS_MAX) {
      return Refusals.reply(Refusals.limit("fields of a value", ValueChecks.FIELDS_MAX));
    }
    value.clearFields().addAllFields(fields.values());
    if (request.hasOnConflict()) {
      value.setOnConflict(request.getOnConflict());
    }
    if (!value.build().equals(before)) {
      rows.put(request.getName(), value.setRevision(replica.progress().position()).build());
      replica.feed().add(fleet.name(), ValueChange.newBuilder().setValue(value).build());
    }
    return Reply.newBuilder()
        .setDeclareValue(
            DeclareValueResponse.newBuilder().setApplied(replica.applied()).setValue(value))
        .build();
  }

  private Reply update(UpdateValuesRequest request) {
    return replica.inFleet(request.getFleet(), fleet -> update(fleet, request));
  }

  private Reply update(Fleet fleet, UpdateValuesRequest request) {
    Optional<Refusal> mismatch =
        request.getFingerprint() == 0
            ? Optional.empty()
            : Writers.checkFingerprint(
                values.writers().rows.get(fleet, request.getWriter()), request);
    if (mismatch.isPresent()) {
      return Refusals.reply(mismatch.get());
    }
    boolean repeated = values.writers().has(fleet, request.getWriter(), request.getNumber());
    if (!repeated) {
      Optional<Refusal> refusal =
          values
              .check(fleet, request.getUpdatesList())
              .or(() -> values.writers().check(fleet, request.getWriter()));
      if (refusal.isPresent()) {
        return Refusals.reply(refusal.get());
      }
      values
          .writers()
          .add(fleet, request.getWriter(), request.getNumber(), request.getAllowApart());
      values.writers().addFingerprint(fleet, request);
      values.apply(
          fleet,
          request.getUpdatesList(),
          Stamp.together(replica.progress(), request.getWriter(), request.getNumber()));
    }
    return Reply.newBuilder()
        .setUpdateValues(
            UpdateValuesResponse.newBuilder()
                .setApplied(replica.applied().toBuilder().setReplayed(repeated)))
        .build();
  }

  private Reply delete(DeleteValueRequest request) {
    Fleet fleet = replica.fleets().get(request.getFleet());
    SharedValue value =
        fleet == null ? null : fleet.rows(FleetTable.VALUES).remove(request.getName());
    if (value == null) {
      return Refusals.reply(
          Refusals.notFound("value", Fleets.nameOf(request.getFleet()), request.getName()));
    }
    Slots.of(fleet).removeAll(value);
    conflicts.valueDeleted(fleet, value.getName());
    replica.feed().addRemoved(fleet.name(), ValueChange.newBuilder().setValue(value).build());
    return Reply.newBuilder()
        .setDeleteValue(DeleteValueResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }

  @Override
  public void rebuild(Fleet fleet) {
    fleet.rows(FleetTable.VALUES).rows().values().forEach(value -> Slots.of(fleet).rebuild(value));
    values.writers().rows.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return values.writers().rows.sweepFirst(values.writers().rows::remove);
  }

  private static Optional<Demand> demand(DeclareValueRequest request, FleetRows fleet) {
    boolean exists = fleet.row(FleetTable.VALUES, request.getName()) != null;
    return Demand.adding(0, exists ? 0 : request.getSerializedSize(), false);
  }

  private static Optional<Demand> demand(UpdateValuesRequest request, FleetRows fleet) {
    boolean onlyRemoves =
        request.getUpdatesList().stream()
            .flatMap(update -> update.getChangesList().stream())
            .allMatch(change -> change.hasRemove() || change.hasClear());
    return onlyRemoves || Writers.wasApplied(fleet, request.getWriter(), request.getNumber())
        ? Optional.empty()
        : Demand.adding(0, request.getSerializedSize(), false);
  }
}
