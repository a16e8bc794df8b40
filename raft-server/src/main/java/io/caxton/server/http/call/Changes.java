package io.caxton.server.http.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.state.view.State;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.OpenSessionResponse;
import io.caxton.v1.UpdateValuesRequest;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * Lets each change count once. One that comes with an idempotency key is numbered in a session of
 * that key's own, which is a part of the replicated state: whichever node gets it again, and
 * whichever leads by then, the stored outcome answers. Thread-safe.
 */
public final class Changes {
  /** A session's name has room for 256 bytes. */
  private static final int KEY_LENGTH_MAX = 200;

  private static final int KEY_TIMEOUT_MILLIS = 3_600_000;

  /** Half of the sessions there may be: the others are for clients that open them. */
  private static final int KEYS_MAX = 50_000;

  private static final long VIEW_MILLIS_MAX = 5_000;

  private final Router router;
  private final Endpoint openSession;
  private final Endpoint closeSession;
  private final Views views;
  private final KeyedSessions keyed;
  private final OwnNumbers own;

  /**
   * @param name of the sessions, for people
   */
  public Changes(Router router, Endpoints endpoints, Views views, String name) {
    this.router = router;
    this.views = views;
    openSession = endpoints.named("Sessions", "OpenSession");
    closeSession = endpoints.named("Sessions", "CloseSession");
    keyed = new KeyedSessions(views::newest);
    own = new OwnNumbers(() -> open(name, 0).getSessionId());
  }

  /**
   * @param key chosen by the caller, the same for each try of one change
   * @throws RefusedException if it was refused
   */
  public Message send(
      Endpoint endpoint, Message request, Optional<String> key, Optional<SSLSession> caller)
      throws InterruptedException {
    if (request instanceof UpdateValuesRequest update && update.getWriter().isEmpty()) {
      // It has no session, so that a node that is apart can take it.
      key.ifPresent(Changes::checkKey);
      return router.ask(
          endpoint,
          key.map(
                  given ->
                      update.toBuilder()
                          .setWriter(
                              "key/"
                                  + UUID.nameUUIDFromBytes(given.getBytes(StandardCharsets.UTF_8)))
                          .setNumber(1)
                          .build())
              .orElse(update),
          caller);
    }
    Optional<FieldDescriptor> numbers = endpoint.numbers();
    if (numbers.isEmpty() || request.hasField(numbers.get())) {
      return router.ask(endpoint, request, caller);
    }
    return key.isPresent()
        ? sendKeyed(endpoint, request, numbers.get(), key.get(), caller)
        : sendOnce(endpoint, request, numbers.get(), caller);
  }

  private Message sendOnce(
      Endpoint endpoint, Message request, FieldDescriptor numbers, Optional<SSLSession> caller)
      throws InterruptedException {
    Call call = own.next();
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
    Call again = own.next();
    try {
      return router.ask(endpoint, numbered(request, numbers, again), caller);
    } finally {
      own.answered(again);
    }
  }

  private Message sendKeyed(
      Endpoint endpoint,
      Message request,
      FieldDescriptor numbers,
      String key,
      Optional<SSLSession> caller)
      throws InterruptedException {
    checkKey(key);
    OptionalLong known = keyed.find(key);
    if (known.isPresent()) {
      try {
        return router.ask(endpoint, numbered(request, numbers, first(known.getAsLong())), caller);
      } catch (RefusedException e) {
        if (!isExpired(e)) {
          throw e;
        }
      }
    }
    return router.ask(endpoint, numbered(request, numbers, first(sessionOf(key))), caller);
  }

  private static void checkKey(String key) {
    if (key.isEmpty() || key.length() > KEY_LENGTH_MAX) {
      throw RefusedException.invalid(
          "Idempotency-Key", "must have 1 to " + KEY_LENGTH_MAX + " characters");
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
  private long sessionOf(String key) throws InterruptedException {
    OpenSessionResponse opened = open(KeyedSessions.name(key), KEY_TIMEOUT_MILLIS);
    awaitHere(opened.getApplied().getPosition());
    long session = keyed.find(key).orElse(opened.getSessionId());
    OptionalLong oldest = keyed.above(KEYS_MAX);
    if (oldest.isPresent()) {
      close(oldest.getAsLong());
    }
    return session;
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
          "this node lags behind the leader: send it again with the same Idempotency-Key");
    }
  }

  private OpenSessionResponse open(String name, int timeoutMillis) throws InterruptedException {
    return (OpenSessionResponse)
        router.ask(
            openSession,
            OpenSessionRequest.newBuilder()
                .setClientName(name)
                .setTimeoutMillis(timeoutMillis)
                .build(),
            Optional.empty());
  }

  private void close(long session) throws InterruptedException {
    router.ask(
        closeSession,
        CloseSessionRequest.newBuilder().setSessionId(session).build(),
        Optional.empty());
  }

  private static Message numbered(Message request, FieldDescriptor numbers, Call call) {
    return request.toBuilder().setField(numbers, call).build();
  }
}
