package io.caxton.client.call;

import io.caxton.client.failure.CallFailure;
import io.caxton.v1.Call;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.KeepSessionResponse;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.OpenSessionResponse;
import io.caxton.v1.SessionsGrpc;
import io.grpc.MethodDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The client's session: opened with the first call that needs it, kept alive, renewed when lost.
 */
final class Sessions {
  private static final long CLOSE_MILLIS = 300;

  private final Calls calls;

  // Guarded by this.
  private Optional<OpenSession> current = Optional.empty();
  private boolean opening;
  private boolean closed;
  private final Deque<Mutation<?, ?>> waiting = new ArrayDeque<>();

  /** Sessions that take no new calls and wait for the end of their last ones. */
  private final Set<OpenSession> retired = new HashSet<>();

  Sessions(Calls calls) {
    this.calls = calls;
  }

  /** Gives the mutation a session and a sequence, at once or when a session is open. */
  void begin(Mutation<?, ?> mutation) {
    Optional<OpenSession> session;
    Optional<Call> call;
    synchronized (this) {
      session = current;
      call = session.flatMap(OpenSession::begin);
      if (call.isEmpty() && !closed) {
        session.ifPresent(retired::add);
        current = Optional.empty();
        waiting.add(mutation);
        openIfNeeded();
        return;
      }
    }
    if (call.isPresent()) {
      mutation.begun(session.orElseThrow(), call.get());
    } else {
      mutation.neverBegun(
          CallFailure.of(CallFailure.Cause.CONNECTION, true, "the client was closed"));
    }
  }

  /** The cluster has forgotten this session. */
  synchronized void expired(OpenSession session) {
    if (current.isPresent() && current.get() == session) {
      current = Optional.empty();
    }
    retired.remove(session);
  }

  private void openIfNeeded() {
    if (opening) {
      return;
    }
    opening = true;
    OpenSessionRequest request =
        OpenSessionRequest.newBuilder()
            .setFleet(calls.config().fleet())
            .setClientName(calls.config().clientName())
            .setTimeoutMillis(
                Math.clamp(calls.config().sessionTimeout().toMillis(), 0, Integer.MAX_VALUE))
            .build();
    ask(SessionsGrpc.getOpenSessionMethod(), request, new Opening());
  }

  private <Q, R> void ask(MethodDescriptor<Q, R> method, Q request, Answer<R> answer) {
    new Request<>(calls, calls.leader(), method, request, answer, false, 0, calls.deadlineNanos(0))
        .next();
  }

  private final class Opening implements Answer<OpenSessionResponse> {
    @Override
    public void answered(OpenSessionResponse opened) {
      for (Mutation<?, ?> mutation : opened(Optional.of(new OpenSession(opened, calls.timer())))) {
        begin(mutation);
      }
    }

    /** Those that wait for a session were never sent: they fail definitely. */
    @Override
    public void failed(CallFailure failure) {
      for (Mutation<?, ?> mutation : opened(Optional.empty())) {
        mutation.neverBegun(failure.withMessage("could not open a session: " + failure.message()));
      }
    }
  }

  private synchronized List<Mutation<?, ?>> opened(Optional<OpenSession> session) {
    opening = false;
    current = session;
    List<Mutation<?, ?>> begin = new ArrayList<>(waiting);
    waiting.clear();
    return begin;
  }

  void tick(long nowNanos) {
    List<OpenSession> done = new ArrayList<>();
    synchronized (this) {
      current.filter(session -> session.needsKeeping(nowNanos)).ifPresent(this::keep);
      for (OpenSession session : retired) {
        if (session.idle()) {
          done.add(session);
        }
      }
      done.forEach(retired::remove);
    }
    if (!calls.closed()) {
      done.forEach(
          session ->
              calls.ask(calls.leader(), SessionsGrpc.getCloseSessionMethod(), close(session), 0));
    }
  }

  private void keep(OpenSession session) {
    session.kept();
    KeepSessionRequest request =
        KeepSessionRequest.newBuilder()
            .setFleet(calls.config().fleet())
            .setSessionId(session.id())
            .build();
    ask(SessionsGrpc.getKeepSessionMethod(), request, new Keeping(session));
  }

  private final class Keeping implements Answer<KeepSessionResponse> {
    private final OpenSession session;

    Keeping(OpenSession session) {
      this.session = session;
    }

    @Override
    public void answered(KeepSessionResponse kept) {}

    @Override
    public void failed(CallFailure failure) {
      if (failure.reason() == ErrorReason.SESSION_EXPIRED) {
        expired(session);
      }
    }
  }

  private CloseSessionRequest close(OpenSession session) {
    return CloseSessionRequest.newBuilder()
        .setFleet(calls.config().fleet())
        .setSessionId(session.id())
        .build();
  }

  /** Frees the slot at once if somebody leads; otherwise it frees itself when it expires. */
  void close() {
    Optional<OpenSession> last;
    synchronized (this) {
      last = current;
      current = Optional.empty();
      closed = true;
    }
    if (last.isEmpty() || calls.leader().pick().isEmpty()) {
      return;
    }
    try {
      calls
          .ask(calls.leader(), SessionsGrpc.getCloseSessionMethod(), close(last.get()), 0)
          .get(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException left) {
      // It expires by itself.
    }
  }
}
