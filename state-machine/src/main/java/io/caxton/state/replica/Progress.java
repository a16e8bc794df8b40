package io.caxton.state.replica;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.NewerLevelException;
import io.caxton.state.time.TimerHeap;
import io.caxton.v1.Criticality;
import io.caxton.v1.Degradation;
import io.caxton.v1.IncidentLog;
import io.caxton.v1.Record;
import io.caxton.v1.RestoreTerms;
import io.caxton.v1.ScrubState;
import io.caxton.v1.StateHeader;
import io.caxton.v1.StateHeader.Discards;
import io.caxton.v1.VersionVector;
import java.util.function.UnaryOperator;

/** Where the state stands: its position, its times, and the numbers it hands out. */
public final class Progress {
  /** How often a timer that a paused restore holds back is checked. */
  public static final long PAUSED_LOOK_MILLIS = 10_000;

  public static final int RECORD_VERSION = 1;

  /** Of the header at the first feature level. */
  private static final int VERSION = 1;

  /** Above it: builds that know no levels refuse this one. */
  private static final int VERSION_WITH_LEVEL = 2;

  /** More are never opened; ids stay below 2^53, which JavaScript counts to. */
  private static final long SESSIONS_A_MILLI = 1_000;

  /** More are never applied; positions stay below 2^53, too. */
  private static final long COMMANDS_A_MILLI = 1_000;

  private long position;
  private long tick;
  private long wallMillis;
  private long wallLagMillis;
  private long generation;
  private long lastSessionId;
  private long lastOrder;
  private int featureLevel = FeatureLevel.FIRST;
  private long upkeepSinceTick;
  private long forgottenEpoch;
  private boolean accessEnabled;
  private String caller = "";
  private IncidentLog incidents = IncidentLog.getDefaultInstance();
  private Degradation degradation = Degradation.getDefaultInstance();
  private RestoreTerms restoreTerms = RestoreTerms.getDefaultInstance();
  private ScrubState scrub = ScrubState.getDefaultInstance();
  private Discards discards = Discards.getDefaultInstance();
  private VersionVector merged = VersionVector.getDefaultInstance();

  public void load(StateHeader header) {
    if (header.getVersion() != VERSION && header.getVersion() != VERSION_WITH_LEVEL) {
      throw new IllegalStateException(
          "the snapshot has an unsupported state version: " + header.getVersion());
    }
    raiseFeatureLevel(header.getFeatureLevel());
    position = header.getPosition();
    tick = header.getTick();
    wallMillis = header.getWallMillis();
    generation = header.getGeneration();
    lastSessionId = header.getLastSessionId();
    lastOrder = header.getLastOrder();
    upkeepSinceTick = header.getUpkeepSinceTick();
    forgottenEpoch = header.getForgottenEpoch();
    incidents = header.getIncidentLog();
    degradation = header.getDegradation();
    merged = header.getMerged();
    discards = header.getDiscards();
    scrub = header.getScrub();
    restoreTerms = header.getRestore();
    accessEnabled = header.getAccessEnabled();
  }

  public StateHeader header() {
    boolean levelled = featureLevel > FeatureLevel.FIRST;
    StateHeader.Builder header = StateHeader.newBuilder();
    if (incidents.getIncidentsCount() > 0) {
      header.setIncidentLog(incidents);
    }
    if (merged.getDotsCount() > 0) {
      header.setMerged(merged);
    }
    if (discards.getSerializedSize() > 0) {
      header.setDiscards(discards);
    }
    if (restoreTerms.getSerializedSize() > 0) {
      header.setRestore(restoreTerms);
    }
    if (scrub.getRequestedPosition() > 0) {
      header.setScrub(scrub);
    }
    if (isDegraded()) {
      header.setDegradation(degradation);
    }
    return header
        .setVersion(levelled ? VERSION_WITH_LEVEL : VERSION)
        .setFeatureLevel(levelled ? featureLevel : 0)
        .setPosition(position)
        .setTick(tick)
        .setWallMillis(wallMillis)
        .setGeneration(generation)
        .setLastSessionId(lastSessionId)
        .setLastOrder(lastOrder)
        .setUpkeepSinceTick(upkeepSinceTick)
        .setForgottenEpoch(forgottenEpoch)
        .setAccessEnabled(accessEnabled)
        .build();
  }

  /** Takes over the record's times. */
  public void beginRecord(Record record) {
    if (record.getVersion() != RECORD_VERSION) {
      throw new IllegalStateException(
          "a Raft log record has an unsupported version: " + record.getVersion());
    }
    if (record.getBeginsGeneration()) {
      return;
    }
    if (record.getTick() < tick) {
      throw new IllegalStateException(
          "the tick would go back from " + tick + " to " + record.getTick());
    }
    tick = record.getTick();
    wallMillis = record.getWallMillis();
    wallLagMillis = record.getWallLagMillis();
  }

  /** The wall-clock time at which a duration that starts now has passed in real time. */
  public long wallMillisAfter(long millis) {
    return millis == 0 ? wallMillis : wallMillis + wallLagMillis + millis;
  }

  public void beginCommand(String identity) {
    position++;
    caller = featureLevel >= FeatureLevel.TENANTS ? identity : "";
  }

  /** The authenticated identity that sent the running command; empty if there is none. */
  public String caller() {
    return caller;
  }

  /** The name to record for a decision. A claimed name counts only for an anonymous caller. */
  public String callerOr(String claimed) {
    return caller.isEmpty() ? claimed : caller;
  }

  public boolean accessEnabled() {
    return accessEnabled;
  }

  public void accessEnabled(boolean enabled) {
    accessEnabled = enabled;
  }

  /** Of the running command; between commands that of the last one. */
  public long position() {
    return position;
  }

  public long tick() {
    return tick;
  }

  public long wallMillis() {
    return wallMillis;
  }

  /** What apply has to do; see {@link FeatureLevel}. */
  public int featureLevel() {
    return featureLevel;
  }

  /** No-op for a level that is reached. */
  public void raiseFeatureLevel(int level) {
    if (level > FeatureLevel.NEWEST) {
      throw new NewerLevelException(level);
    }
    if (!hasUpkeep() && level >= FeatureLevel.UPKEEP) {
      upkeepSinceTick = tick;
    }
    featureLevel = Math.max(featureLevel, level);
  }

  /** Whether what nothing needs any more may go. */
  public boolean hasUpkeep() {
    return featureLevel >= FeatureLevel.UPKEEP;
  }

  /** Whether tasks and messages keep the trace that they are given. */
  public boolean hasTraces() {
    return featureLevel >= FeatureLevel.TRACES;
  }

  /** Whether incidents and objectives are kept. */
  public boolean hasIncidents() {
    return featureLevel >= FeatureLevel.INCIDENTS;
  }

  /** Whether failed work has no default count limit, and its automatic deletion is counted. */
  public boolean keepsFailedWork() {
    return featureLevel >= FeatureLevel.SAFEGUARDS;
  }

  /** Records that a retention limit has deleted failed work. */
  public void countDiscard(UnaryOperator<Discards.Builder> increment) {
    if (keepsFailedWork()) {
      discards = increment.apply(discards.toBuilder()).build();
    }
  }

  public IncidentLog incidents() {
    return incidents;
  }

  public void incidents(IncidentLog changed) {
    incidents = changed;
  }

  /** How far what nodes kept apart is in the state. */
  public VersionVector merged() {
    return merged;
  }

  public void merged(VersionVector now) {
    merged = now;
  }

  public void degrade(Degradation now) {
    degradation = now;
  }

  public boolean isDegraded() {
    return !degradation.getCause().isEmpty();
  }

  /** Whether a queue or an agent of this criticality has to wait now. */
  public boolean holdsBack(Criticality criticality) {
    return restoreTerms.getPaused() || (criticality == Criticality.CRITICALITY_LOW && isDegraded());
  }

  public ScrubState scrub() {
    return scrub;
  }

  public void scrub(ScrubState now) {
    scrub = now;
  }

  public RestoreTerms restoreTerms() {
    return restoreTerms;
  }

  public void restoreTerms(RestoreTerms terms) {
    restoreTerms = terms;
  }

  /** The value to store as an origin. It is 0 only at the feature levels that have none. */
  public long origin(long originWallMillis) {
    return hasSafeguards() ? Math.max(1, originWallMillis) : 0;
  }

  /** The time to store in a task that ends now. */
  public long finishedWallMillis() {
    return hasSafeguards() ? wallMillis() : 0;
  }

  /** When the state was last restored or rescued; 0 if never. */
  public long generation() {
    return generation;
  }

  /** The position at which the state went on after that; 0 if it was never restored. */
  public long restoredPosition() {
    return generation * COMMANDS_A_MILLI;
  }

  /** Since when something is idle that becomes so now: 0, nobody knows, below its feature level. */
  public long idleTick() {
    return hasUpkeep() ? tick : 0;
  }

  /** Whether the first of them has been idle for so long; 0 means never. */
  public boolean isOver(Leftovers leftovers, long millis) {
    return tick >= overAt(leftovers, millis);
  }

  /**
   * The tick at which the first of them will have been idle for so long, or {@link
   * TimerHeap#NEVER}: for 0 millis, too.
   */
  public long overAt(Leftovers leftovers, long millis) {
    return millis == 0 || leftovers.isEmpty()
        ? TimerHeap.NEVER
        : Math.max(leftovers.first().sinceTick(), upkeepSinceTick) + millis;
  }

  /**
   * The state was restored or rescued at this time. Positions and epochs go on from the clock, and
   * so above all that were handed out after the backup: also by an earlier restore of the same one.
   */
  public void beginGeneration(long nowWallMillis) {
    generation = Math.max(nowWallMillis, position / COMMANDS_A_MILLI + 1);
    position = generation * COMMANDS_A_MILLI;
    wallMillis = Math.max(wallMillis, nowWallMillis);
    forgetEpoch(generation);
  }

  /** Whether this fence was given before the last restore. */
  public boolean isFenceBeforeRestore(long fence) {
    return generation > 0 && fence <= generation * COMMANDS_A_MILLI;
  }

  /** Of the instance that follows one of this epoch. */
  public long epochAfter(long epoch) {
    return Math.max(epoch, generation) + 1;
  }

  /** An agent of this epoch is forgotten. */
  public void forgetEpoch(long epoch) {
    forgottenEpoch = Math.max(forgottenEpoch, epoch);
  }

  /** Of an agent that nobody knows: above that of any instance that was forgotten and may live. */
  public long firstEpoch() {
    return forgottenEpoch + 1;
  }

  /** Unique and rising over the whole state. */
  public long nextOrder() {
    return ++lastOrder;
  }

  /**
   * Rising, and from {@link FeatureLevel#UPKEEP} on counted from the wall clock: a client that goes
   * on after its cluster was set up anew, or restored, never holds the id of somebody else's
   * session. Before that it is the position of the running command, which opens the session.
   */
  public long nextSessionId() {
    if (featureLevel >= FeatureLevel.UPKEEP) {
      lastSessionId = Math.max(lastSessionId + 1, wallMillis * SESSIONS_A_MILLI);
      return lastSessionId;
    }
    if (position <= lastSessionId) {
      throw new IllegalStateException("session " + lastSessionId + " is above " + position);
    }
    lastSessionId = position;
    return position;
  }

  public boolean hasSafeguards() {
    return featureLevel >= FeatureLevel.SAFEGUARDS;
  }

  public boolean recordsHistory() {
    return featureLevel() >= FeatureLevel.HISTORY;
  }

  /** For what waits without a bound: a year from now. */
  public long farTick() {
    return tick + 31_536_000_000L;
  }
}
