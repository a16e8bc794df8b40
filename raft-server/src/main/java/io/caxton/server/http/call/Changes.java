package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.wait.TaskExecution;
import io.caxton.server.http.call.KeyedSessions.Retention;
import io.caxton.state.Fingerprint;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.view.OutcomeKey;
import io.caxton.state.view.State;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.Call;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExecuteTaskResponse;
import io.caxton.v1.IdempotencyRecord;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.KeepSessionResponse;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.OpenSessionResponse;
import io.caxton.v1.Session;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.UpdateValuesRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Applies each change once. The outcome of a request with an idempotency key is replicated, so any
 * node can answer a retry. Below feature level 10, and for operations outside the log, each key
 * needs a session. Thread-safe.
 */
public final class Changes {
  /** A session's name has room for 256 bytes. */
  private static final int KEY_LENGTH_MAX = 200;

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
  private final Endpoint submitTasks;
  private final Endpoint awaitTask;
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Views views;
  private final KeyedSessions keyed;
  private final String sessionName;
  private final Map<String, OwnNumbers> numbersByIdentity = new ConcurrentHashMap<>();
  private volatile int knownLevel;

  /**
   * @param name of the sessions, for people
   */
  public Changes(Router router, Endpoints endpoints, Views views, String name) {
    this.router = router;
    this.views = views;
    openSession = endpoints.named("Sessions", "OpenSession");
    closeSession = endpoints.named("Sessions", "CloseSession");
    keepSession = endpoints.named("Sessions", "KeepSession");
    submitTasks = endpoints.named("Tasks", "SubmitTasks");
    awaitTask = endpoints.named("Tasks", "AwaitTask");
    keyed = new KeyedSessions(views::newest);
    sessionName = name;
  }

  /**
   * @param key chosen by the caller, the same for each try of one change
   * @throws RefusedException if it was refused
   */
  public Message send(
      Endpoint endpoint, Message request, Optional<String> key, TraceHeaders trace, Caller caller)
      throws InterruptedException {
    if (endpoint.onlyReads()) {
      return router.ask(endpoint, request, caller);
    }
    if (request instanceof ExecuteTaskRequest execute) {
      return execute(new TaskExecution(execute), key, trace, caller);
    }
    key.ifPresent(Changes::checkKey);
    Optional<FieldDescriptor> numbers = endpoint.numbers();
    boolean selfNumbered =
        numbers.filter(request::hasField).isPresent()
            || (request instanceof UpdateValuesRequest update && !update.getWriter().isEmpty());
    Message traced = trace.addTo(request);
    if (!traced.equals(request) && (selfNumbered || !storesRecords())) {
      // A retry from another span would be rejected as a different request.
      caller
          .warnings()
          .accept("The trace headers were ignored: set traceparent in the body of this request");
      traced = request;
    }
    if (selfNumbered) {
      key.ifPresent(
          unused ->
              caller
                  .warnings()
                  .accept(
                      "Idempotency-Key was ignored: the call or writer field in the body already "
                          + "identifies this request"));
      return router.ask(endpoint, request, caller);
    }
    if (key.isEmpty()) {
      return numbers.isEmpty() || request instanceof ChangeTasksRequest
          ? router.ask(endpoint, traced, caller)
          : sendOnce(endpoint, traced, numbers.get(), caller);
    }
    if (request instanceof UpdateValuesRequest update) {
      return router.ask(
          endpoint, withWriter(update, KeyedSessions.owned(caller.identity(), key.get())), caller);
    }
    if (request instanceof ChangeTasksRequest bulk) {
      return sendBulk(endpoint, bulk, key.get(), caller);
    }
    if (numbers.isEmpty()) {
      return sendAndRecord(endpoint, request, key.get(), caller);
    }
    IdempotencyRecord.Builder record = IdempotencyRecord.newBuilder();
    if (!traced.equals(request)) {
      record.setTraceparent(trace.traceparent()).setTracestate(trace.tracestate());
    }
    return sendKeyed(endpoint, request, key.get(), record.build(), caller);
  }

  /** Routes the two parts separately, so that this node keeps the task id if the leader dies. */
  private Message execute(
      TaskExecution execution, Optional<String> key, TraceHeaders trace, Caller caller)
      throws InterruptedException {
    ExecuteTaskResponse accepted;
    try {
      accepted =
          execution.accepted(
              (SubmitTasksResponse) send(submitTasks, execution.submission(), key, trace, caller));
    } catch (RefusedException e) {
      throw TaskExecution.renamed(e);
    }
    try {
      return TaskExecution.combine(
          accepted,
          (AwaitTaskResponse)
              router.ask(awaitTask, execution.waitFor(accepted.getTaskId()), caller));
    } catch (RefusedException e) {
      return accepted;
    }
  }

  private boolean storesRecords() {
    return hasLevel(FeatureLevel.TIMING);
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

  /** Uses no session, so that a node can accept the update during a network partition. */
  private UpdateValuesRequest withWriter(UpdateValuesRequest update, String key) {
    return update.toBuilder()
        .setWriter("key/" + digest(key))
        .setNumber(1)
        .setFingerprint(
            storesRecords()
                ? Fingerprint.ofRequest(update.toBuilder().clearFleet().clearAllowApart().build())
                : 0)
        .build();
  }

  private static String digest(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** One key can cover a whole bulk change: its preview and each of its pages. */
  private Message sendBulk(Endpoint endpoint, ChangeTasksRequest request, String key, Caller caller)
      throws InterruptedException {
    if (request.getPreview()) {
      return router.ask(endpoint, request, caller);
    }
    String token = request.getPage().getToken();
    try {
      return sendKeyed(
          endpoint,
          request,
          token.isEmpty() ? key : digest(key + "\n" + token),
          IdempotencyRecord.getDefaultInstance(),
          caller);
    } catch (RefusedException e) {
      throw e.refusal().getReason() == ErrorReason.UNSUPPORTED && !storesRecords()
          ? RefusedException.of(
              ErrorReason.UNSUPPORTED,
              "Idempotency-Key on a bulk change needs feature level "
                  + FeatureLevel.TIMING
                  + ": finish the upgrade, or send the request without the key")
          : e;
    }
  }

  /** For operations outside the log, whose response can only be stored after they have run. */
  private Message sendAndRecord(Endpoint endpoint, Message request, String key, Caller caller)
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

  private Message sendOnce(
      Endpoint endpoint, Message request, FieldDescriptor numbers, Caller caller)
      throws InterruptedException {
    OwnNumbers own =
        numbersByIdentity.computeIfAbsent(caller.identity(), identity -> new OwnNumbers());
    OwnNumbers.Opening opening =
        () ->
            open(OpenSessionRequest.newBuilder().setClientName(sessionName), caller).getSessionId();
    Call call = own.next(opening);
    try {
      return router.ask(endpoint, numbered(request, numbers, call), caller);
    } catch (RefusedException e) {
      if (!isExpired(e)) {
        throw e;
      }
      own.expired(call);
    } finally {
      own.answered(call);
    }
    Call again = own.next(opening);
    try {
      return router.ask(endpoint, numbered(request, numbers, again), caller);
    } finally {
      own.answered(again);
    }
  }

  private Message sendKeyed(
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

  private static void checkKey(String key) {
    if (key.isEmpty() || key.length() > KEY_LENGTH_MAX) {
      throw RefusedException.invalid(
          "Idempotency-Key",
          "has " + key.length() + " characters; it must have 1 to " + KEY_LENGTH_MAX);
    }
  }

  private static Call first(long session) {
    return Call.newBuilder().setSessionId(session).setSequence(1).setFirstOpen(1).build();
  }

  /** Then this try was not executed, and there was none before it. */
  private static boolean isExpired(RefusedException refused) {
    return refused.refusal().getReason() == ErrorReason.SESSION_EXPIRED;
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

  private OpenSessionResponse open(OpenSessionRequest.Builder request, Caller caller)
      throws InterruptedException {
    return (OpenSessionResponse) router.ask(openSession, request.build(), caller);
  }

  private void close(long session) throws InterruptedException {
    router.ask(
        closeSession, CloseSessionRequest.newBuilder().setSessionId(session).build(), Caller.NODE);
  }

  private static Message numbered(Message request, FieldDescriptor numbers, Call call) {
    return request.toBuilder().setField(numbers, call).build();
  }
}
