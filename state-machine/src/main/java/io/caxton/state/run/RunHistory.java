package io.caxton.state.run;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.table.Keyed;
import io.caxton.state.table.TableView;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSignal;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskOutcome;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A run's stored entries, followed by those derived from its questions, groups and signals. */
record RunHistory(
    StoredRun run,
    TableView<RecordedEffect> effects,
    TableView<Question> questions,
    TableView<TaskGroup> groups,
    TableView<TaskOutcome> outcomes,
    TableView<StoredSignal> signals) {
  // The sections of a history, as page tokens name them.
  private static final ByteString STORED = ByteString.copyFromUtf8("0");
  private static final ByteString ASKED = ByteString.copyFromUtf8("1");
  private static final ByteString DELEGATED = ByteString.copyFromUtf8("2");
  private static final ByteString BUFFERED = ByteString.copyFromUtf8("3");

  static RunHistory of(FleetView fleet, String runId) {
    return new RunHistory(
        fleet.table(FleetTable.RUNS).getOrDefault(runId, StoredRun.getDefaultInstance()),
        fleet.table(FleetTable.EFFECTS),
        fleet.table(FleetTable.QUESTIONS),
        fleet.table(FleetTable.GROUPS),
        fleet.table(FleetTable.GROUP_OUTCOMES),
        fleet.table(FleetTable.SIGNALS));
  }

  static RunHistory of(Fleet fleet, String runId) {
    return new RunHistory(
        Objects.requireNonNullElse(
            fleet.table(FleetTable.RUNS).get(runId), StoredRun.getDefaultInstance()),
        fleet.table(FleetTable.EFFECTS).freeze(),
        fleet.table(FleetTable.QUESTIONS).freeze(),
        fleet.table(FleetTable.GROUPS).freeze(),
        fleet.table(FleetTable.GROUP_OUTCOMES).freeze(),
        fleet.table(FleetTable.SIGNALS).freeze());
  }

  Optional<RecordedEffect> find(String key) {
    return effects.scan(HistoryKeys.effect(run.getId(), key).build()).findFirst();
  }

  Stream<RecordedEffect> entries() {
    return entries(Keyed.START).map(Keyed::item);
  }

  Stream<Keyed<RecordedEffect>> entries(ByteString after) {
    Stream<Keyed<RecordedEffect>> stored = Keyed.section(STORED, after, this::stored);
    return run.getChildren() == 0
        ? stored
        : Stream.concat(
            stored,
            Stream.concat(
                Keyed.section(ASKED, after, this::asked),
                Keyed.section(DELEGATED, after, this::delegated)));
  }

  Stream<Keyed<RecordedEffect>> entriesAndSignals(ByteString after) {
    return Stream.concat(entries(after), Keyed.section(BUFFERED, after, this::bufferedSignals));
  }

  private Stream<Keyed<RecordedEffect>> stored(ByteString after) {
    return Keyed.numbered(
        IntStream.range(0, run.getEffects()),
        after,
        index -> effects.get(EffectStore.id(run.getId(), index)));
  }

  private Stream<Keyed<RecordedEffect>> bufferedSignals(ByteString after) {
    if (run.getSignals() == 0) {
      return Stream.empty();
    }
    return signals
        .scanAfter(HistoryKeys.buffered(SignalStore.mailbox(run)).build(), after)
        .map(row -> row.map(this::entry));
  }

  private Stream<Keyed<RecordedEffect>> asked(ByteString after) {
    return questions
        .scanAfter(RowKeys.ownedBy(run.getId()).build(), after)
        .filter(
            row ->
                find(QuestionStore.keyInRun(row.item()))
                    .filter(RecordedEffect::hasQuestion)
                    .isEmpty())
        .map(row -> row.map(this::entry));
  }

  private RecordedEffect entry(StoredSignal signal) {
    return derived(
            EntryKind.ENTRY_KIND_BUFFERED_SIGNAL,
            signal.getId(),
            signal.getPosition(),
            signal.getWallMillis())
        .setName(signal.getName())
        .setTruncated(true)
        .setResultBytes(signal.getPayload().size() + signal.getSeparateBytes())
        .build();
  }

  /** A question has no starting position, but its run is suspended until it ends. */
  private RecordedEffect entry(Question question) {
    return Entries.withQuestion(
            derived(
                EntryKind.ENTRY_KIND_QUESTION,
                QuestionStore.keyInRun(question),
                question.getEndedPosition(),
                question.getAskedWallMillis()),
            question)
        .build();
  }

  private Stream<Keyed<RecordedEffect>> delegated(ByteString after) {
    // An iterator over flatMap buffers a whole group, so the results are read in a later stage.
    Stream<Keyed<RecordedEffect>> outline =
        groups
            .scanAfter(RowKeys.ownedBy(run.getId()).build(), Keyed.START)
            .flatMap(
                group -> Keyed.section(group.key(), after, rest -> outline(group.item(), rest)));
    return StreamSupport.stream(outline.spliterator(), false)
        .map(row -> row.map(this::withOutcome));
  }

  private Stream<Keyed<RecordedEffect>> outline(TaskGroup group, ByteString after) {
    String key = group.getId().substring(run.getId().length() + 1);
    RecordedEffect head =
        derived(
                EntryKind.ENTRY_KIND_GROUP,
                key,
                group.getBegunPosition(),
                group.getBegunWallMillis())
            .setChildId(group.getId())
            .setEndedWallMillis(group.getEndedWallMillis())
            .setState(
                switch (group.getState()) {
                  case GROUP_STATE_OPEN -> EffectState.EFFECT_STATE_WAITING;
                  case GROUP_STATE_SUCCEEDED -> EffectState.EFFECT_STATE_DONE;
                  default -> EffectState.EFFECT_STATE_FAILED;
                })
            .build();
    return Keyed.numbered(
        IntStream.rangeClosed(0, group.getSize()),
        after,
        i ->
            i == 0
                ? head
                : head.toBuilder()
                    .setKind(EntryKind.ENTRY_KIND_CHILD)
                    .setKey(key + '/' + (i - 1))
                    .setChildId(group.getId() + '/' + (i - 1))
                    .build());
  }

  private RecordedEffect withOutcome(RecordedEffect entry) {
    TaskOutcome outcome =
        entry.getKind() == EntryKind.ENTRY_KIND_CHILD ? outcomes.get(entry.getChildId()) : null;
    return outcome == null
        ? entry
        : Entries.withOutcome(entry.toBuilder(), outcome).setChildId(outcome.getTaskId()).build();
  }

  private RecordedEffect.Builder derived(
      EntryKind kind, String key, long position, long wallMillis) {
    return RecordedEffect.newBuilder()
        .setRunId(run.getId())
        .setDerived(true)
        .setKind(kind)
        .setKey(key)
        .setState(EffectState.EFFECT_STATE_WAITING)
        .setBegunPosition(position)
        .setBegunWallMillis(wallMillis);
  }
}
