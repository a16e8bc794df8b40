package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.KeyedSessions.Retention;
import io.caxton.state.Fingerprint;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.view.OutcomeKey;
import io.caxton.state.view.State;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.IdempotencyRecord;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.KeepSessionResponse;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.OpenSessionResponse;
import io.caxton.v1.Session;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The outcome of a request with an idempotency key is replicated, so any node can answer a retry.
 * Below feature level 10, and for operations outside the log, each key needs a session.
 * Thread-safe.
 */
final class KeyedChanges {
  private static final int KEY_TIMEOUT_MILLIS = 3_600_000;

  private static final Retention USUAL = new Retention(50_000, 300_000);

  /** Allows 1,300 new keys a second. A key takes about 1 KB of heap. */
  private static final Retention GUARANTEED = new Retention(IdempotencyKeys.SESSIONS_MAX, 120_000);

  /** The same rate while keys still share the limit of sessions with all other clients. */
  private static final Retention GUARANTEED_BEFORE_UPGRADE = new Retention(80_000, 60_000);

  private static final int DELETIONS_PER_KEY_MAX = 8;

  private static final long VIEW_MILLIS_MAX = 5_000;

  private final Router router;
  private final Endpoint openSession;
  private final Endpoint closeSession;
  private final Endpoint keepSession;
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Views views;
  private final KeyedSessions keyed;
  private volatile int knownLevel;

  KeyedChanges(Router router, Endpoints endpoints, Views views) {
    this.router = router;
    this.views = views;
    openSession = endpoints.named("Sessions", "OpenSession");
    closeSession = endpoints.named("Sessions", "CloseSession");
    keepSession = endpoints.named("Sessions", "KeepSession");
    keyed = new KeyedSessions(views::newest);
  }

  boolean storesRecords() {
    return hasLevel(FeatureLevel.TIMING);
  }

  /** For operations outside the log, whose response can only be stored after they have run. */
  Message sendAndRecord(Endpoint endpoint, Message request, String key, Caller caller)
      throws InterruptedException {
    if (!storesRecords()) {
      // A rolling upgrade needs these operations, so they must not be rejected.
      caller
          .warnings()
          .accept(
              "Idempotency-Key was ignored: this call supports it from feature level "
                  + FeatureLevel.TIMING);
      return router.ask(endpoint, request, caller);
    }
    String ownKey = KeyedSessions.owned(caller.identity(), key);
    if (!running.add(ownKey)) {
      throw RefusedException.of(
          ErrorReason.OUTCOME_UNKNOWN,
          "a request with this Idempotency-Key is still running: send it again later");
    }
    try {
      IdempotencyRecord wanted =
          IdempotencyRecord.newBuilder().setFingerprint(Fingerprint.ofRequest(request)).build();
      OptionalLong known = keyed.find(key, caller.identity());
      KeepSessionRequest.Builder keep =
          KeepSessionRequest.newBuilder()
              .setSessionId(known.isPresent() ? known.getAsLong() : sessionOf(key, wanted, caller));
      awaitHere(
          ((KeepSessionResponse) router.ask(keepSession, keep.build(), caller))
              .getApplied()
              .getPosition());
      IdempotencyRecord record = recordOf(keep.getSessionId());
      if (record.getFingerprint() != wanted.getFingerprint() || hasOutcome(key, caller)) {
        throw reused();
      }
      if (record.hasResponse()) {
        return endpoint.replay(record.getResponse());
      }
      Message response = router.ask(endpoint, request, caller);
      try {
        router.ask(
            keepSession,
            keep.setIdempotency(wanted.toBuilder().setResponse(response.toByteString())).build(),
            caller);
      } catch (RefusedException e) {
        caller
            .warnings()
            .accept(
                "The response could not be stored ("
                    + e.refusal().getReason()
                    + "), so a retry would run the operation again");
      }
      return response;
    } finally {
      running.remove(ownKey);
    }
  }

  Message sendKeyed(
      Endpoint endpoint, Message request, String key, IdempotencyRecord record, Caller caller)
      throws InterruptedException {
    if (hasLevel(FeatureLevel.HISTORY)) {
      try {
        return sendWithoutSession(endpoint, request, key, record, caller);
      } catch (RefusedException e) {
        // SESSION_EXPIRED says that the key already has a session.
        if (!isExpired(e)) {
          throw e;
        }
      }
    }
    OptionalLong known = keyed.find(key, caller.identity());
    if (known.isPresent() && !hasOutcome(key, caller)) {
      try {
        return sendIn(known.getAsLong(), endpoint, request, caller);
      } catch (RefusedException e) {
        if (!isExpired(e)) {
          throw e;
        }
      }
    }
    long session = sessionOf(key, record, caller);
    return hasOutcome(key, caller)
        ? sendWithoutSession(endpoint, request, key, record, caller)
        : sendIn(session, endpoint, request, caller);
  }

  /** The level never falls, and reading it takes the state's lock. */
  private boolean hasLevel(int level) {
    if (knownLevel >= level) {
      return true;
    }
    int now = views.newest().header().getFeatureLevel();
    knownLevel = now;
    return now >= level;
  }

  private IdempotencyRecord recordOf(long session) {
    return Optional.ofNullable(views.newest().sessions().get(session))
        .orElse(Session.getDefaultInstance())
        .getIdempotency();
  }

  private static RefusedException reused() {
    return RefusedException.of(
        ErrorReason.IDEMPOTENCY_MISMATCH,
        "this Idempotency-Key was used for a different request: choose a new key for each change");
  }

  /**
   * Whether the key was used without a session. Once it has a session, that can no longer happen.
   */
  private boolean hasOutcome(String key, Caller caller) {
    return views
        .newest()
        .hasOutcome(OutcomeKey.ofIdempotencyKey(key).keyedCall(0), caller.identity());
  }

  /**
   * Takes one command. The fingerprint omits the trace headers and the wait, which a retry may
   * change.
   */
  private Message sendWithoutSession(
      Endpoint endpoint, Message request, String key, IdempotencyRecord record, Caller caller)
      throws InterruptedException {
    Call call =
        OutcomeKey.ofIdempotencyKey(key)
            .keyedCall(Fingerprint.ofRequest(endpoint.withoutWait(request)));
    return sendAs(call, endpoint, request, record, caller);
  }

  /** Every try carries the trace of the first, so that all are the same request to the leader. */
  private Message sendIn(long session, Endpoint endpoint, Message request, Caller caller)
      throws InterruptedException {
    IdempotencyRecord record = recordOf(session);
    if (record.getFingerprint() != 0) {
      throw reused();
    }
    return sendAs(first(session), endpoint, request, record, caller);
  }

  private Message sendAs(
      Call call, Endpoint endpoint, Message request, IdempotencyRecord record, Caller caller)
      throws InterruptedException {
    Message traced =
        new TraceHeaders(record.getTraceparent(), record.getTracestate()).addTo(request);
    try {
      return router.ask(endpoint, numbered(traced, endpoint.numbers().orElseThrow(), call), caller);
    } catch (RefusedException e) {
      throw e.refusal().getReason() == ErrorReason.IDEMPOTENCY_MISMATCH ? reused() : e;
    }
  }

  private static Call first(long session) {
    return Call.newBuilder().setSessionId(session).setSequence(1).setFirstOpen(1).build();
  }

  /** Another node may open one at the same time: both then find the one that came first. */
  private long sessionOf(String key, IdempotencyRecord record, Caller caller)
      throws InterruptedException {
    Retention guaranteed = storesRecords() ? GUARANTEED : GUARANTEED_BEFORE_UPGRADE;
    // Several, because other nodes may delete the same ones, and the number must fall after a
    // burst. Under access control only its owner can close a session, so keys wait for their
    // timeout.
    for (int i = 0; i < DELETIONS_PER_KEY_MAX && !caller.principal().isControlled(); i++) {
      OptionalLong oldest = keyed.above(USUAL);
      if (oldest.isEmpty()) {
        oldest = keyed.above(guaranteed);
      }
      if (oldest.isEmpty()) {
        break;
      }
      close(oldest.getAsLong());
    }
    keyed.requireSpace(guaranteed);
    OpenSessionRequest.Builder request =
        OpenSessionRequest.newBuilder()
            .setClientName(KeyedSessions.name(key))
            .setTimeoutMillis(KEY_TIMEOUT_MILLIS);
    if (!record.equals(IdempotencyRecord.getDefaultInstance())) {
      request.setIdempotency(record);
    }
    OpenSessionResponse opened = open(request, caller);
    awaitHere(opened.getApplied().getPosition());
    return keyed.find(key, caller.identity()).orElse(opened.getSessionId());
  }

  /** A node that lags may not know of an earlier try with the key. */
  private void awaitHere(long position) {
    State here =
        views
            .atPosition(position)
            .completeOnTimeout(null, VIEW_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .join();
    if (here == null) {
      throw RefusedException.of(
          ErrorReason.OUTCOME_UNKNOWN,
          "this node lags behind the leader: send the request again with the same "
              + "Idempotency-Key");
    }
  }

  private void close(long session) throws InterruptedException {
    router.ask(
        closeSession, CloseSessionRequest.newBuilder().setSessionId(session).build(), Caller.NODE);
  }

  OpenSessionResponse open(OpenSessionRequest.Builder request, Caller caller)
      throws InterruptedException {
    return (OpenSessionResponse) router.ask(openSession, request.build(), caller);
  }

  /** Then this try was not executed, and there was none before it. */
  static boolean isExpired(RefusedException refused) {
    return refused.refusal().getReason() == ErrorReason.SESSION_EXPIRED;
  }

  static Message numbered(Message request, FieldDescriptor numbers, Call call) {
    return request.toBuilder().setField(numbers, call).build();
  }
}
