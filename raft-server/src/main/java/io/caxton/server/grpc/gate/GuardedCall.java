package io.caxton.server.grpc.gate;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.caxton.server.access.AccessRules;
import io.caxton.server.access.AccessRules.Requirement;
import io.caxton.server.access.AccessRules.Rule;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.MultiplexerGrpc;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Optional;

/**
 * A call that ends when its caller lacks or loses the permission. To the service, that looks like a
 * cancellation. Thread-safe.
 */
final class GuardedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  /**
   * @param lasting whether the call is a stream or a long poll
   * @param checksResponses false for a write, whose response reports what has already happened
   */
  record Kind(Rule rule, boolean lasting, boolean checksResponses, boolean multiplexer) {
    static Optional<Kind> of(MethodDescriptor<?, ?> method) {
      Descriptors.MethodDescriptor schema =
          ((ProtoMethodDescriptorSupplier) method.getSchemaDescriptor()).getMethodDescriptor();
      boolean multiplexer = MultiplexerGrpc.SERVICE_NAME.equals(method.getServiceName());
      boolean streams = schema.isServerStreaming();
      boolean waits = schema.getInputType().findFieldByName("wait_millis") != null;
      boolean reads = schema.getInputType().findFieldByName("read") != null;
      return AccessRules.of(schema)
          .map(
              rule ->
                  new Kind(
                      rule, streams || waits, !multiplexer && (streams || reads), multiplexer));
    }
  }

  private final Kind kind;
  private final Principal caller;
  private final AccessGate gate;
  private final Attributes attributes;
  private volatile Requirement needed;
  private volatile boolean rejected;
  private volatile boolean submitted;

  // Guarded by this.
  private boolean closed;

  GuardedCall(ServerCall<Q, R> call, Kind kind, Principal caller, AccessGate gate) {
    super(call);
    this.kind = kind;
    this.caller = caller;
    this.gate = gate;
    needed = kind.rule().toOpen();
    attributes =
        kind.multiplexer()
            ? call.getAttributes().toBuilder().set(Principal.KEY, caller).build()
            : call.getAttributes();
  }

  Listener<Q> start(ServerInterceptor inner, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!isPermitted()) {
      return new Listener<>() {};
    }
    if (kind.lasting()) {
      gate.openCalls().add(this);
    }
    return new Requests(inner.interceptCall(this, headers, next));
  }

  void recheck() {
    if (isCancelled() || !isPermitted()) {
      gate.openCalls().remove(this);
    }
  }

  /** Ends the call if it is not. */
  private boolean isPermitted() {
    Optional<RefusedException> refusal = gate.check(this, caller, kind.rule(), needed);
    // Each call on a multiplexed stream gets its own NOT_READY.
    if (refusal.isPresent()
        && !(kind.multiplexer() && refusal.get().refusal().getReason() == ErrorReason.NOT_READY)) {
      reject(refusal.get());
    }
    return !rejected;
  }

  private synchronized void reject(RefusedException why) {
    if (!closed) {
      rejected = true;
      GrpcErrors.close(
          this,
          submitted
              ? RefusedException.of(
                  ErrorReason.OUTCOME_UNKNOWN,
                  "the task may have been submitted, but the wait ended: " + why.getMessage())
              : why);
    }
  }

  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!closed) {
      super.sendHeaders(headers);
    }
  }

  @Override
  public void sendMessage(R response) {
    if (!kind.checksResponses() || isPermitted()) {
      synchronized (this) {
        if (!closed) {
          super.sendMessage(response);
        }
      }
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!closed) {
      closed = true;
      if (kind.lasting()) {
        gate.openCalls().remove(this);
      }
      super.close(status, trailers);
    }
  }

  @Override
  public boolean isReady() {
    return !rejected && super.isReady();
  }

  @Override
  public boolean isCancelled() {
    return rejected || super.isCancelled();
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  private final class Requests extends SimpleForwardingServerCallListener<Q> {
    private boolean submits;

    Requests(Listener<Q> service) {
      super(service);
    }

    @Override
    public void onMessage(Q request) {
      if (!kind.multiplexer()) {
        needed = kind.rule().of((Message) request, needed, gate.state());
        if (!isPermitted()) {
          return;
        }
        submits = request instanceof ExecuteTaskRequest;
      }
      super.onMessage(request);
    }

    /** The method of a call with one request runs here. */
    @Override
    public void onHalfClose() {
      // A client can delay the end of its request until after a revocation.
      if (isPermitted()) {
        submitted = submits;
        caller.run(super::onHalfClose);
      }
    }

    @Override
    public void onComplete() {
      if (rejected) {
        super.onCancel();
      } else {
        super.onComplete();
      }
    }
  }
}
