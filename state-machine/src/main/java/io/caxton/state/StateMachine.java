package io.caxton.state;

import io.caxton.state.access.AccessView;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.BodyRun;
import io.caxton.state.body.FrozenBodies;
import io.caxton.state.conversation.FleetMail;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.Limits;
import io.caxton.state.message.Redelivered;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.queue.FleetQueues;
import io.caxton.state.queue.FleetTasks;
import io.caxton.state.queue.QueueState;
import io.caxton.state.replica.Progress;
import io.caxton.state.result.Refusals;
import io.caxton.state.result.Result;
import io.caxton.state.result.ResultSink;
import io.caxton.state.route.Capabilities;
import io.caxton.state.schedule.DueSchedule;
import io.caxton.state.schedule.ScheduleEntry;
import io.caxton.state.session.DedupGate;
import io.caxton.state.session.Replays;
import io.caxton.state.session.SessionState;
import io.caxton.state.table.ChangedKeys;
import io.caxton.state.table.RowSpill;
import io.caxton.state.task.Regrants;
import io.caxton.state.view.Changes;
import io.caxton.state.view.SnapshotView;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.Criticality;
import io.caxton.v1.Quota;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import io.caxton.v1.ScrubState;
import io.caxton.v1.SnapshotRun;
import io.caxton.v1.Sweep;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The deterministic core: the same records in the same order give the same state and the same
 * replies on every replica.
 *
 * <p>One thread applies and freezes; {@link State}, {@link SnapshotView} and the reading side of
 * {@link Feed} are for any thread. Commands are expected to have passed {@link Commands#check}
 * before they were appended; apply does not look at their format again. An exception means a broken
 * invariant: the replica must stop and must not be used any more.
 *
 * <p>Bytes of a record are kept (payloads, ids): it must not be parsed with aliasing from a buffer.
 */
public final class StateMachine {
  private final Stores stores;
  private final Rooms rooms;
  private final DedupGate gate;
  private final Upkeep upkeep;
  private final Packs packs;
  // The position from which the tables count their changes.
  private long changedSince;

  // These describe this node's files and are not replicated.
  private long flushedScrubPosition;
  private long scrubbedPosition;

  /** An empty state at position 0. */
  public StateMachine(Limits limits) {
    this(new Stores(limits));
  }

  /** A loaded one. */
  StateMachine(Stores stores) {
    this.stores = stores;
    this.rooms = new Rooms(stores);
    this.gate = new DedupGate(stores.replica, stores.sessions);
    this.upkeep = new Upkeep(stores.replica, rooms.all());
    this.packs = new Packs(stores.replica.fleets());
    this.changedSince = stores.replica.progress().position();
  }

  /** To be called once, when all rows are loaded. */
  void rebuild() {
    upkeep.rebuild();
    stores.sessions.rebuild();
    stores.scrubs.schedule();
    flushedScrubPosition = scrub().getPreparedPosition();
    stores.replica.output().begin();
    stores.replica.feed().restart(stores.replica.progress().position());
    stores.replica.feed().restored(stores.replica.progress().restoredPosition());
  }

  /** Applies the commands in order; gives {@code results} one result for each. */
  public void apply(Record record, ResultSink results) {
    Progress progress = stores.replica.progress();
    progress.beginRecord(record);
    stores.replica.work().beginRecord();
    for (int i = 0; i < record.getCommandsCount(); i++) {
      progress.beginCommand(record.getCommands(i).getIdentity());
      stores.replica.work().beginCommand();
      stores.replica.output().begin();
      stores.replica.feed().begin(progress.position());
      results.accept(i, apply(record.getCommands(i)));
    }
    Generations.beginIfAsked(this, record);
    stores.replica.feed().publish();
  }

  private Result apply(Command command) {
    if (stores.replica.work().isRecordFull() && !mustRun(command)) {
      return result(Batches.RECORD_FULL);
    }
    Call call = Commands.call(command);
    if (call.getSessionId() == 0) {
      return result(rooms.apply(command));
    }
    return switch (gate.check(call, command.getFingerprint())) {
      case DedupGate.Execute(SessionState session, Reply earlier) -> {
        Reply reply = execute(command, earlier);
        gate.store(session, call.getSequence(), command.getFingerprint(), reply);
        yield result(reply);
      }
      case DedupGate.ExecuteKeyed(var key, Reply earlier) -> {
        Reply reply = execute(command, earlier);
        gate.storeKeyed(key, call.getKeyedFingerprint(), reply);
        yield result(reply);
      }
      case DedupGate.Replay(Reply reply) ->
          new Result(
              stores.replica.progress().position(),
              true,
              Replays.mark(reply),
              Regrants.stillValid(stores.replica, command, reply),
              Redelivered.streams(stores.replica.fleets(), command, reply),
              List.of());
      case DedupGate.Refuse(var refusal) -> result(Refusals.reply(refusal));
    };
  }

  /** Other work must not end leases or fail reads, and nodes find digest commands in the log. */
  private static boolean mustRun(Command command) {
    return command.hasRenewAgents()
        || command.hasExtendTasks()
        || command.hasNoOp()
        || command.hasTakeDigest()
        || command.hasConfirmDigest();
  }

  /** A repeat of a batch that was split continues after the items that were applied. */
  private Reply execute(Command command, Reply earlier) {
    return Batches.join(
        earlier, rooms.apply(earlier.hasRemainder() ? earlier.getRemainder() : command));
  }

  private Result result(Reply reply) {
    return new Result(
        stores.replica.progress().position(),
        false,
        reply,
        stores.replica.output().granted(),
        stores.replica.output().deliveredStreams(),
        stores.replica.output().effects());
  }

  /** An immutable view of now. Costs what changed since the last one, at most microseconds. */
  public State freeze() {
    stores.sessions.flush();
    return new State(
        stores.replica.progress().header(),
        stores.replica.fleets().freeze(),
        stores.sessions.rows().freeze(),
        stores.sessions.outcomes().freeze(),
        stores.replica.bodies());
  }

  /**
   * As {@link #freeze}, with what changed since the last call of this; the next one begins from
   * here. Every view must end in a durable snapshot or in {@link #snapshotFailed}.
   */
  public SnapshotView freezeForSnapshot() {
    FrozenPacks frozenPacks = packs.freeze();
    State state = freeze();
    SortedMap<String, List<ChangedKeys<String>>> fleets = new TreeMap<>();
    for (Fleet fleet : stores.replica.fleets().all()) {
      fleets.put(fleet.name(), fleet.takeChanges());
    }

    stores.replica.fleets().forgetEmpty();
    long since = changedSince;
    changedSince = state.position();
    return new SnapshotView(
        state,
        new Changes(
            stores.sessions.rows().takeChanges(), stores.sessions.outcomes().takeChanges(), fleets),
        since,
        stores.replica.bodies(),
        frozenPacks,
        scrubbedPosition);
  }

  /** The snapshot is durable: the packed rows that only the memory had leave it. Once. */
  public void packed(SnapshotView view, List<PackSection> sections) {
    packs.flushed(view.packs(), sections);
    flushedScrubPosition = view.header().getScrub().getPreparedPosition();
  }

  public ScrubState scrub() {
    return stores.replica.progress().scrub();
  }

  /** No later snapshot writes a row or body that was deleted before this position. */
  public long flushedScrubPosition() {
    return flushedScrubPosition;
  }

  /** The packs and body files in use have nothing that was deleted before this position. */
  public long scrubbedPosition() {
    return scrubbedPosition;
  }

  public void scrubbed(long position) {
    scrubbedPosition = position;
  }

  /** The table files in use that also have deleted or replaced rows. */
  public List<SnapshotRun> filesWithDeletedRows() {
    return packs.filesWithDeletedRows();
  }

  /** Plans a compaction of all live rows of one file; empty if they exceed this size. */
  public List<PackPart> planRewrite(SnapshotRun file, long bytesMax) {
    return packs.planRewrite(file, bytesMax);
  }

  /** The rows that are worth rewriting into one file of at most this size. One plan at a time. */
  public List<PackPart> planCompaction(long bytesMax) {
    return packs.planCompaction(bytesMax);
  }

  /** The files that hold rows of on-disk tables. */
  public List<SnapshotRun> tableFiles() {
    return packs.files();
  }

  /** Switches to the file that was written for a plan. No result changes. */
  public void compacted(List<PackPart> plan, List<PackSection> sections) {
    packs.compacted(plan, sections);
  }

  /** The view will not become durable: its changes count for the next one. */
  public void snapshotFailed(SnapshotView view) {
    changedSince = view.changedSince();
    stores.sessions.rows().returnChanges(view.changes().sessions());
    stores.sessions.outcomes().returnChanges(view.changes().outcomes());
    view.changes()
        .fleets()
        .forEach((name, changes) -> stores.replica.fleets().add(name).returnChanges(changes));
  }

  /** Contents of events and messages as they are now; its reading side is for any thread. */
  public BodyReader bodies() {
    return stores.replica.bodies();
  }

  /** What of the heap leaves it with the next snapshot: bodies, and rows of on-disk tables. */
  public long unsavedBytes() {
    return stores.replica.bodies().memoryBytes() + stores.replica.fleets().tables().unsavedBytes();
  }

  /**
   * About what of the heap the rows take, without {@link #unsavedBytes} and the feed. Cheap enough
   * to be asked all the time.
   */
  public long stateBytes() {
    long bytes = stores.sessions.heapBytes();
    for (Fleet fleet : stores.replica.fleets().all()) {
      bytes += fleet.heapBytes();
    }
    return bytes;
  }

  /** The runs of bodies as they are now, to be made fewer. */
  public FrozenBodies freezeBodyRuns() {
    return stores.replica.bodies().freezeRuns();
  }

  /** These runs are one now; any thread. */
  public void bodiesMerged(List<BodyRun> inputs, Optional<BodyRun> output) {
    stores.replica.bodies().merged(inputs, output);
  }

  /**
   * Whether the queue would grant a task now that asks for this capability; "" for one that asks
   * for none.
   */
  public boolean hasReady(String fleet, String queue, String capability) {
    Fleet known = stores.replica.fleets().get(fleet);
    QueueState state = known == null ? null : FleetQueues.of(known).get(queue);
    return state != null && state.hasReady(capability) && state.isOpen(stores.replica.progress());
  }

  /**
   * When the oldest of the queue's tasks was submitted that are granted next; Long.MAX_VALUE if
   * none is ready.
   */
  public long headSubmittedWallMillis(String fleet, String queue) {
    Fleet known = stores.replica.fleets().get(fleet);
    QueueState state = known == null ? null : FleetQueues.of(known).get(queue);
    return state == null ? Long.MAX_VALUE : state.headSubmittedWallMillis();
  }

  /** What the agent can do, as {@code name} and {@code name:version}; empty if it is unknown. */
  public Set<String> capabilities(String fleet, String agentId) {
    Fleet known = stores.replica.fleets().get(fleet);
    Agent agent = known == null ? null : known.agents().get(agentId);
    return agent == null ? Set.of() : VersionedCapability.offered(agent, Capabilities.all(agent));
  }

  /** The same, without that of which the agent runs as many tasks as it takes at once. */
  public Set<String> freeCapabilities(String fleet, String agentId) {
    Fleet known = stores.replica.fleets().get(fleet);
    return known == null || !known.agents().contains(agentId)
        ? Set.of()
        : FleetTasks.of(known).at(agentId).freeCapabilities();
  }

  /** Whether the agent gets the queue's tasks that are not pinned to a version. */
  public boolean startsRuns(String fleet, String queue, String agentId) {
    QueueState known = stores.queues.find(fleet, queue);
    Agent agent = known == null ? null : known.fleet().agents().get(agentId);
    return agent == null || known.versions().startsRuns(agent.getVersion());
  }

  public boolean isAtPayloadLimit(String fleetName, String agentId) {
    Fleet fleet = stores.replica.fleets().get(fleetName);
    return fleet != null
        && fleet.agents().contains(agentId)
        && FleetTasks.of(fleet).at(agentId).isAtPayloadLimit(featureLevel());
  }

  /** Whether the agent's inbox has a message that a receive would be given now. */
  public boolean hasMessages(String fleet, String agentId) {
    Fleet known = stores.replica.fleets().get(fleet);
    return known != null
        && !stores.replica.progress().restoreTerms().getPaused()
        && FleetMail.of(known).hasMailbox(agentId)
        && FleetMail.of(known).mailbox(agentId).firstReady(featureLevel()) != null;
  }

  /**
   * How many more agents of this criticality may begin to recover now; none if the number is not
   * above 0.
   */
  public int recoveryPlaces(Criticality criticality) {
    return stores.recoveries.places(criticality) - stores.recoveries.underWay();
  }

  /** Whether the agent has begun to recover and has a place: it needs no other to begin again. */
  public boolean isRecovering(String fleet, String agentId) {
    Fleet known = stores.replica.fleets().get(fleet);
    Agent agent = known == null ? null : known.agents().get(agentId);
    return agent != null && RecoveryStore.isRecovering(agent);
  }

  /** With its result, but without a large payload. */
  public Optional<Task> task(String fleet, String taskId) {
    return Optional.ofNullable(stores.replica.fleets().get(fleet))
        .flatMap(
            known ->
                Optional.ofNullable(known.tasks().get(taskId))
                    .map(task -> TaskContent.withoutPayload(known, task)));
  }

  /** Immutable. It stays the same instance until access control, an identity or a token changes. */
  public AccessView access() {
    return stores.access.view();
  }

  /** An immutable map of the fleets that have a quota. */
  public Map<String, Quota> quotas() {
    return stores.quotas.byFleet();
  }

  /** The number of commands applied. */
  public long position() {
    return stores.replica.progress().position();
  }

  /** See {@link FeatureLevel}. */
  public int featureLevel() {
    return stores.replica.progress().featureLevel();
  }

  public long tick() {
    return stores.replica.progress().tick();
  }

  public long wallMillis() {
    return stores.replica.progress().wallMillis();
  }

  /** The tick at which a sweep has something to do, or Long.MAX_VALUE; exact. */
  public long nextDeadlineTick() {
    return stores.replica.deadlines().nextTick();
  }

  /**
   * The tick at which something happens by itself that callers can tell, or Long.MAX_VALUE: as
   * {@link #nextDeadlineTick}, without leases of agents and sessions, which live on if somebody
   * renews them, and without what is only forgotten.
   */
  public long nextWorkTick() {
    return stores.replica.deadlines().nextWorkTick();
  }

  /** The same of a sweep that forgets what nothing has needed for the times that it names. */
  public long nextLeftoverTick(Sweep sweep) {
    return upkeep.nextForgetTick(sweep);
  }

  /** The wall time at which a sweep has something to do, or Long.MAX_VALUE; exact. */
  public long nextDeadlineWallMillis() {
    return stores.replica.deadlines().nextWallMillis();
  }

  /** The wall time at which a schedule asks for its leader, or Long.MAX_VALUE; exact. */
  public long nextScheduleWallMillis() {
    return stores.schedules.timers().nextAt();
  }

  /** At most {@code max} of the schedules that ask for it at this wall time, in no order. */
  public List<DueSchedule> dueSchedules(long wallMillis, int max) {
    List<DueSchedule> due = new ArrayList<>();
    for (ScheduleEntry entry : stores.schedules.timers().due(wallMillis, max)) {
      due.add(new DueSchedule(entry.fleet().name(), entry.fleet().schedules().get(entry.id())));
    }
    return due;
  }

  /** Changes for watches; its reading side is for any thread. */
  public Feed feed() {
    return stores.replica.feed();
  }

  /** Lets large rows leave the heap between snapshots. No result changes. */
  public void spillTo(RowSpill spill) {
    stores.replica.fleets().tables().spillTo(spill);
  }

  Stores stores() {
    return stores;
  }

  /** Whether what is of low criticality waits. */
  public boolean isDegraded() {
    return stores.replica.progress().isDegraded();
  }
}
