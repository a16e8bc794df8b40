package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.wait.TaskExecution;
import io.caxton.state.Fingerprint;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.Call;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.ExecuteTaskResponse;
import io.caxton.v1.IdempotencyRecord;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.UpdateValuesRequest;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Chooses how to apply each change exactly once. Thread-safe. */
public final class Changes {
  /** A session's name has room for 256 bytes. */
  private static final int KEY_LENGTH_MAX = 200;

  private final Router router;
  private final KeyedChanges keyed;
  private final Endpoint submitTasks;
  private final Endpoint awaitTask;
  private final String sessionName;
  private final Map<String, OwnNumbers> numbersByIdentity = new ConcurrentHashMap<>();

  /**
   * @param name of the sessions, for people
   */
  public Changes(Router router, Endpoints endpoints, Views views, String name) {
    this.router = router;
    submitTasks = endpoints.named("Tasks", "SubmitTasks");
    awaitTask = endpoints.named("Tasks", "AwaitTask");
    keyed = new KeyedChanges(router, endpoints, views);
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
    if (!traced.equals(request) && (selfNumbered || !keyed.storesRecords())) {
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
      return keyed.sendAndRecord(endpoint, request, key.get(), caller);
    }
    IdempotencyRecord.Builder record = IdempotencyRecord.newBuilder();
    if (!traced.equals(request)) {
      record.setTraceparent(trace.traceparent()).setTracestate(trace.tracestate());
    }
    return keyed.sendKeyed(endpoint, request, key.get(), record.build(), caller);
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

  /** Uses no session, so that a node can accept the update during a network partition. */
  private UpdateValuesRequest withWriter(UpdateValuesRequest update, String key) {
    return update.toBuilder()
        .setWriter("key/" + digest(key))
        .setNumber(1)
        .setFingerprint(
            keyed.storesRecords()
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
      return keyed.sendKeyed(
          endpoint,
          request,
          token.isEmpty() ? key : digest(key + "\n" + token),
          IdempotencyRecord.getDefaultInstance(),
          caller);
    } catch (RefusedException e) {
      throw e.refusal().getReason() == ErrorReason.UNSUPPORTED && !keyed.storesRecords()
          ? RefusedException.of(
              ErrorReason.UNSUPPORTED,
              "Idempotency-Key on a bulk change needs feature level "
                  + FeatureLevel.TIMING
                  + ": finish the upgrade, or send the request without the key")
          : e;
    }
  }

  private static void checkKey(String key) {
    if (key.isEmpty() || key.length() > KEY_LENGTH_MAX) {
      throw RefusedException.invalid(
          "Idempotency-Key",
          "has " + key.length() + " characters; it must have 1 to " + KEY_LENGTH_MAX);
    }
  }

  private Message sendOnce(
      Endpoint endpoint, Message request, FieldDescriptor numbers, Caller caller)
      throws InterruptedException {
    OwnNumbers own =
        numbersByIdentity.computeIfAbsent(caller.identity(), identity -> new OwnNumbers());
    OwnNumbers.Opening opening =
        () ->
            keyed
                .open(OpenSessionRequest.newBuilder().setClientName(sessionName), caller)
                .getSessionId();
    Call call = own.next(opening);
    try {
      return router.ask(endpoint, KeyedChanges.numbered(request, numbers, call), caller);
    } catch (RefusedException e) {
      if (!KeyedChanges.isExpired(e)) {
        throw e;
      }
      own.expired(call);
    } finally {
      own.answered(call);
    }
    Call again = own.next(opening);
    try {
      return router.ask(endpoint, KeyedChanges.numbered(request, numbers, again), caller);
    } finally {
      own.answered(again);
    }
  }
}
