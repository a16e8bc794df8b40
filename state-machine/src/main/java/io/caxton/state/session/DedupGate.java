package io.caxton.state.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.Call;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Outcome;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.Locale;

/**
 * Lets a call through once. What it refuses itself is not executed, leaves no outcome and changes
 * nothing but the session's last use.
 */
public final class DedupGate {
  private final Replica replica;
  private final Sessions sessions;

  public DedupGate(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  /** What to do with a call. */
  public sealed interface Verdict {}

  /**
   * Execute it, or the remainder of {@code earlier} if it has one, then {@link #store} its reply.
   */
  public record Execute(SessionState session, Reply earlier) implements Verdict {}

  /** Execute it, then pass its reply to {@link #storeKeyed}. */
  public record ExecuteKeyed(OutcomeKey key, Reply earlier) implements Verdict {}

  /** It was executed before and answered so. */
  public record Replay(Reply reply) implements Verdict {}

  /** It must not be executed. */
  public record Refuse(Refusal refusal) implements Verdict {}

  public Verdict check(Call call, long fingerprint) {
    if (call.getKeyedFingerprint() != 0
        && call.getSessionId() < 0
        && replica.progress().featureLevel() >= FeatureLevel.HISTORY) {
      return checkKeyed(call);
    }
    SessionState session = sessions.acquire(call.getSessionId());
    if (session == null) {
      return new Refuse(sessionExpired(call.getSessionId()));
    }
    sessions.use(session, replica.progress().tick());

    long sequence = call.getSequence();
    long firstOpen = Math.max(session.firstOpen(), call.getFirstOpen());
    if (sequence < firstOpen) {
      return new Refuse(tooOld(sequence, firstOpen));
    }
    if (sequence - firstOpen > CommonChecks.SEQUENCES_MAX) {
      return new Refuse(tooFar(sequence, firstOpen));
    }
    sessions.raiseFirstOpen(session, firstOpen);

    Outcome outcome = sessions.outcome(session, sequence);
    if (outcome != null) {
      if (outcome.getFingerprint() != fingerprint) {
        return new Refuse(mismatch(sequence));
      }
      Reply reply = outcome.getReply();
      return reply.hasRemainder() ? new Execute(session, reply) : new Replay(reply);
    }
    int outcomesMax = replica.limits().outcomesPerSessionMax();
    if (session.outcomes() >= outcomesMax) {
      return new Refuse(Refusals.limit("outcomes of a session", outcomesMax));
    }
    return new Execute(session, Reply.getDefaultInstance());
  }

  private Verdict checkKeyed(Call call) {
    OutcomeKey anonymous = new OutcomeKey(call.getSessionId(), call.getSequence());
    OutcomeKey key = anonymous.ownedBy(replica.progress().caller());
    if (!key.equals(anonymous) && !sessions.outcomes().contains(key) && repeats(call, anonymous)) {
      if (replica.progress().accessEnabled()) {
        return new Refuse(usedAnonymously());
      }
      key = anonymous;
    }
    long tick = replica.progress().tick();
    Outcome outcome = sessions.keyed().use(key, tick);
    if (outcome != null) {
      if (outcome.getFingerprint() != call.getKeyedFingerprint()) {
        return new Refuse(mismatch(call.getSequence()));
      }
      Reply reply = keyedReply(outcome);
      return reply.hasRemainder() ? new ExecuteKeyed(key, reply) : new Replay(reply);
    }
    if (sessions.hasSession(key)) {
      // The gateway then repeats the request in that session, which may hold its outcome.
      return new Refuse(sessionExpired(call.getSessionId()));
    }
    sessions.keyed().expireFirst(tick);
    return sessions.keyed().size() < IdempotencyKeys.OUTCOMES_MAX
        ? new ExecuteKeyed(key, Reply.getDefaultInstance())
        : new Refuse(
            Refusals.of(
                ErrorReason.OVERLOADED,
                "the cluster holds its limit of "
                    + IdempotencyKeys.OUTCOMES_MAX
                    + " recent idempotency keys: retry later, and put more items in each request"));
  }

  static Reply keyedReply(Outcome outcome) {
    try {
      return Reply.parseFrom(outcome.getKeyedReply());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a stored reply cannot be parsed", e);
    }
  }

  private boolean repeats(Call call, OutcomeKey key) {
    Outcome outcome = sessions.outcomes().get(key);
    return outcome != null && outcome.getFingerprint() == call.getKeyedFingerprint();
  }

  /** The first sender is unknown, so the request can be neither replayed nor executed again. */
  private static Refusal usedAnonymously() {
    return Refusals.of(
        ErrorReason.PERMISSION_DENIED,
        "this request was already processed with the same Idempotency-Key before access control was"
            + " enabled; read the resource to see its outcome");
  }

  /** Keeps the reply to a request with an idempotency key. */
  public void storeKeyed(OutcomeKey key, long fingerprint, Reply reply) {
    sessions
        .keyed()
        .store(
            key,
            Outcome.newBuilder()
                .setFingerprint(fingerprint)
                .setKeyedReply(reply.toByteString())
                .setPosition(position())
                .setUsedTick(replica.progress().tick())
                .build());
  }

  /** Keeps the reply of an executed call for its repeats. */
  public void store(SessionState session, long sequence, long fingerprint, Reply reply) {
    sessions.store(
        session,
        sequence,
        Outcome.newBuilder()
            .setFingerprint(fingerprint)
            .setReply(reply)
            .setPosition(position())
            .build());
  }

  private long position() {
    return replica.progress().hasSafeguards() ? replica.progress().position() : 0;
  }

  static Refusal sessionExpired(long sessionId) {
    return Refusals.of(
        ErrorReason.SESSION_EXPIRED,
        "session " + sessionId + " is unknown: expired, closed or never opened",
        "session_id",
        Long.toUnsignedString(sessionId));
  }

  private static Refusal tooOld(long sequence, long firstOpen) {
    return Refusals.of(
        ErrorReason.SEQUENCE_TOO_OLD,
        "sequence " + sequence + " is below first_open " + firstOpen,
        "first_open",
        Long.toString(firstOpen));
  }

  private static Refusal tooFar(long sequence, long firstOpen) {
    return Refusals.of(
            ErrorReason.INVALID_ARGUMENT,
            String.format(
                Locale.ROOT,
                "call.sequence is %d; at most %d, which is %d above first_open",
                sequence,
                firstOpen + CommonChecks.SEQUENCES_MAX,
                CommonChecks.SEQUENCES_MAX))
        .toBuilder()
        .setField("call.sequence")
        .build();
  }

  private static Refusal mismatch(long sequence) {
    return Refusals.of(
        ErrorReason.IDEMPOTENCY_MISMATCH, "sequence " + sequence + " was used for another request");
  }
}
