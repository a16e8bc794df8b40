package io.caxton.state.session;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Outcome;
import io.caxton.v1.Reply;
import io.caxton.v1.ScrubState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Replaces the stored replies that may quote deleted data with an error. Their outcomes stay, so
 * that a retry is never applied again.
 */
public final class ReplyEraser {
  private static final Reply ERASED =
      Refusals.reply(
          Refusals.of(
              ErrorReason.RESPONSE_ERASED,
              "this request was already processed, and a scrub has erased its stored response"));

  /** The text fields that a reply may keep while the row that they name exists. */
  private static final Map<String, FleetTable<?>> ID_FIELDS =
      Map.of(
          "task_id",
          FleetTable.TASKS,
          "new_task_id",
          FleetTable.TASKS,
          "child_id",
          FleetTable.TASKS,
          "run_id",
          FleetTable.RUNS,
          "saga_id",
          FleetTable.SAGAS,
          "to_agent",
          FleetTable.AGENTS);

  private record RowId(FleetTable<?> table, String id) {}

  private final Replica replica;
  private final Sessions sessions;

  public ReplyEraser(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  /** Handles one session, or the idempotency keys of one tick. Returns whether more may remain. */
  public boolean step(ScrubState.Builder scrub) {
    Optional<SessionState> next = sessions.from(scrub.getNextSessionId());
    if (next.isPresent()) {
      SessionState session = next.get();
      for (long sequence = session.firstOpen(); sequence <= session.highestSequence; sequence++) {
        erase(new OutcomeKey(session.id(), sequence), scrub.getRoundPosition());
      }
      scrub.setNextSessionId(session.id() + 1);
      return true;
    }
    List<OutcomeKey> keys = sessions.keyed().firstUsedFrom(scrub.getNextKeyTick());
    if (keys.isEmpty()) {
      return false;
    }
    keys.forEach(key -> erase(key, scrub.getRoundPosition()));
    // A retry moves a key to the current tick, so a key that is ahead of this cursor stays ahead.
    scrub.setNextKeyTick(sessions.outcomes().get(keys.getFirst()).getUsedTick() + 1);
    return true;
  }

  private void erase(OutcomeKey key, long beforePosition) {
    Outcome outcome = sessions.outcomes().get(key);
    if (outcome == null || outcome.getPosition() >= beforePosition) {
      return;
    }
    replica.work().count(outcome.getSerializedSize());
    if (mayQuoteDeletedData(
        outcome.hasReply() ? outcome.getReply() : DedupGate.keyedReply(outcome))) {
      Outcome.Builder erased =
          outcome.hasReply()
              ? outcome.toBuilder().setReply(ERASED)
              : outcome.toBuilder().setKeyedReply(ERASED.toByteString());
      sessions.outcomes().put(key, erased.build());
    }
  }

  private boolean mayQuoteDeletedData(Reply reply) {
    List<RowId> ids = new ArrayList<>();
    if (!collectIds("", reply, ids)) {
      return true;
    }
    ids.forEach(id -> replica.work().count(0));
    // An outcome does not record its fleet.
    for (Fleet fleet : replica.fleets().all()) {
      if (ids.stream().allMatch(id -> fleet.row(id.table(), id.id()) != null)) {
        return false;
      }
    }
    return !ids.isEmpty();
  }

  /** Returns false if the field has any text or bytes other than ids. */
  private static boolean collectIds(String field, Object value, List<RowId> ids) {
    return switch (value) {
      case Message message ->
          message.getAllFields().entrySet().stream()
              .allMatch(each -> collectIds(each.getKey().getName(), each.getValue(), ids));
      case List<?> items -> items.stream().allMatch(item -> collectIds(field, item, ids));
      case String text ->
          ID_FIELDS.containsKey(field) && ids.add(new RowId(ID_FIELDS.get(field), text));
      case ByteString bytes -> bytes.isEmpty();
      default -> true;
    };
  }
}
