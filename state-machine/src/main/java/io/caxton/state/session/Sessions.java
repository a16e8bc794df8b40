package io.caxton.state.session;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.table.Table;
import io.caxton.state.time.TimerHeap;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.IdempotencyRecord;
import io.caxton.v1.Outcome;
import io.caxton.v1.Session;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The sessions and the outcomes that their clients may still ask for. */
public final class Sessions {
  // What one takes of the heap beside its content, as it was measured.
  private static final int SESSION_BYTES = 320;
  private static final int OUTCOME_BYTES = 400;

  // The HTTP gateway has an index of the keys.
  private static final int KEY_INDEX_BYTES = 160;

  // Estimated from the object layout.
  private static final int KEYED_OUTCOME_BYTES = 240;

  private int keys;

  /** The number of sessions that each idempotency key has. */
  private final Map<OutcomeKey, Integer> keySessions = new HashMap<>();

  private final Map<String, Integer> countByOwner = new HashMap<>();
  private final Progress progress;
  private final KeyedOutcomes keyed;

  private final Table<Long, Session> rows = new Table<>();
  private final Table<OutcomeKey, Outcome> outcomes = new Table<>();
  private final Map<Long, SessionState> states = new HashMap<>();
  private final NavigableSet<Long> ids = new TreeSet<>();
  private final List<SessionState> touched = new ArrayList<>();

  /** By the tick at which the session expires; tie: its id. */
  private final TimerHeap<SessionState> expiries;

  public Sessions(Replica replica) {
    progress = replica.progress();
    expiries = replica.deadlines().upkeep();
    keyed = new KeyedOutcomes(replica, outcomes);
  }

  KeyedOutcomes keyed() {
    return keyed;
  }

  boolean hasSession(OutcomeKey key) {
    return keySessions.containsKey(key);
  }

  int ownedBy(String identity) {
    return countByOwner.getOrDefault(identity, 0);
  }

  private void count(SessionState session, int change) {
    countByOwner.merge(session.owner, change, (a, b) -> a + b == 0 ? null : a + b);
    if (session.isKey()) {
      keys += change;
      keySessions.merge(session.key(), change, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  /** Behind the states until {@link #flush}. */
  public Table<Long, Session> rows() {
    return rows;
  }

  public Table<OutcomeKey, Outcome> outcomes() {
    return outcomes;
  }

  public int size() {
    return states.size();
  }

  /** How many count against the limit of sessions. */
  int counted(int featureLevel) {
    return size()
        - (featureLevel >= FeatureLevel.TIMING ? Math.min(keys, IdempotencyKeys.SESSIONS_MAX) : 0);
  }

  private void add(SessionState session) {
    states.put(session.id(), session);
    ids.add(session.id());
    count(session, 1);
  }

  /** The session with this id or the next higher one. */
  Optional<SessionState> from(long id) {
    return Optional.ofNullable(ids.ceiling(id)).map(states::get);
  }

  /** Null if it is unknown. */
  SessionState get(long id) {
    return states.get(id);
  }

  /**
   * The session if the running command's caller may use it, or else null. While access control is
   * off, an authenticated caller becomes the owner, so that its session survives when access
   * control is turned on.
   */
  SessionState acquire(long id) {
    SessionState session = get(id);
    String caller = progress.caller();
    if (session == null || session.owner.equals(caller)) {
      return session;
    }
    if (progress.accessEnabled()) {
      return null;
    }
    if (!caller.isEmpty()) {
      count(session, -1);
      session.owner = caller;
      count(session, 1);
      touch(session);
    }
    return session;
  }

  /** The same for keeping or closing a session, which the cluster itself may also do. */
  SessionState acquireForUpkeep(long id) {
    return progress.caller().isEmpty() ? get(id) : acquire(id);
  }

  void open(Session session, long tick) {
    SessionState state = new SessionState(session);
    add(state);
    use(state, tick);
    touch(state);
    expiries.set(state, state.expiresTick(), state.id());
  }

  void close(SessionState session) {
    trim(session, session.highestSequence + 1);
    states.remove(session.id());
    ids.remove(session.id());
    count(session, -1);
    expiries.clear(session);
    touch(session);
  }

  public TimerHeap<SessionState> expiries() {
    return expiries;
  }

  /** Ends the first expired session, if there is one. */
  boolean expireFirst(long tick) {
    if (!expiries.isDue(tick)) {
      return false;
    }
    close(expiries.first());
    return true;
  }

  void use(SessionState session, long tick) {
    if (session.use(tick)) {
      expiries.set(session, session.expiresTick(), session.id());
      touch(session);
    }
  }

  void setIdempotency(SessionState session, IdempotencyRecord record) {
    session.idempotency = record;
    touch(session);
  }

  /** Frees the outcomes below {@code firstOpen}. */
  void raiseFirstOpen(SessionState session, long firstOpen) {
    if (firstOpen > session.firstOpen()) {
      trim(session, firstOpen);
      session.setFirstOpen(firstOpen);
      touch(session);
    }
  }

  private void trim(SessionState session, long end) {
    long last = Math.min(end - 1, session.highestSequence);
    for (long sequence = session.firstOpen();
        sequence <= last && session.outcomes > 0;
        sequence++) {
      if (outcomes.remove(new OutcomeKey(session.id(), sequence)) != null) {
        session.outcomes--;
      }
    }
  }

  /** Null if there is none. */
  Outcome outcome(SessionState session, long sequence) {
    return sequence > session.highestSequence
        ? null
        : outcomes.get(new OutcomeKey(session.id(), sequence));
  }

  void store(SessionState session, long sequence, Outcome outcome) {
    Outcome earlier = outcomes.put(new OutcomeKey(session.id(), sequence), outcome);
    if (earlier == null) {
      session.outcomes++;
    } else if (!earlier.getReply().hasRemainder()) {
      throw new IllegalStateException(
          "session " + session.id() + " executed sequence " + sequence + " twice");
    }
    session.highestSequence = Math.max(session.highestSequence, sequence);
  }

  private void touch(SessionState session) {
    if (!session.touched) {
      session.touched = true;
      touched.add(session);
    }
  }

  /** Brings the rows up to the states. */
  public void flush() {
    for (SessionState session : touched) {
      session.touched = false;
      if (states.get(session.id()) == session) {
        rows.put(session.id(), session.toSession());
      } else {
        rows.remove(session.id());
      }
    }
    touched.clear();
  }

  /** About what of the heap sessions and outcomes take. */
  public long heapBytes() {
    return rows.heapBytes(SESSION_BYTES)
        + outcomes.heapBytes(OUTCOME_BYTES)
        - (long) keyed.size() * (OUTCOME_BYTES - KEYED_OUTCOME_BYTES)
        + (long) keys * KEY_INDEX_BYTES;
  }

  /** Builds the states from the loaded tables. */
  public void rebuild() {
    for (Session row : rows.rows().values()) {
      SessionState state = new SessionState(row);
      add(state);
      expiries.set(state, state.expiresTick(), state.id());
    }
    for (OutcomeKey key : outcomes.rows().keySet()) {
      if (key.sessionId() < 0) {
        keyed.index(key, outcomes.get(key));
        continue;
      }
      SessionState state = states.get(key.sessionId());
      if (state == null) {
        throw new IllegalStateException("outcome of unknown session " + key.sessionId());
      }
      state.outcomes++;
      state.highestSequence = Math.max(state.highestSequence, key.sequence());
    }
  }
}
