package io.caxton.server.grpc.gate;

import com.google.protobuf.Message;
import io.caxton.server.access.CallPolicies;
import io.caxton.server.error.RefusedException;
import io.caxton.server.error.ResponseWording;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.level.FeatureGate;
import io.caxton.state.check.ResultLimits;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.text.Envelope;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Levels;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.NodeGrpc;
import io.caxton.v1.Refusal;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * What every call of a client passes first: what the cluster does not know at its feature level is
 * refused before anything is done with it; definitely, unless the level is about to rise.
 */
public final class LevelGate implements ServerInterceptor {
  private static final String OURS = "caxton.v1.";
  private static final long RETRY_MILLIS = 500;

  private final IntSupplier level;
  private final IntSupplier risesTo;
  private final BooleanSupplier inDoubt;
  private final FeatureGate gate = new FeatureGate();

  /**
   * @param level of the replicated state, now
   * @param risesTo the level that the cluster was founded for: its state comes to it within a
   *     second or two of the first leader, and of a start that still replays the log
   * @param inDoubt this node's state is wrong: nobody may see it
   */
  public LevelGate(IntSupplier level, IntSupplier risesTo, BooleanSupplier inDoubt) {
    this.level = level;
    this.risesTo = risesTo;
    this.inDoubt = inDoubt;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String name = call.getMethodDescriptor().getFullMethodName();
    if (MultiplexerGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      // Each call on the stream passes this gate separately.
      return next.startCall(call, headers);
    }
    if (inDoubt.getAsBoolean()
        && name.startsWith(OURS)
        && !CallPolicies.of(call.getMethodDescriptor()).getWhileDiverged()) {
      return refuse(
          call,
          RefusedException.retryLater(
              ErrorReason.NOT_READY,
              "this node's state diverged from the majority's and is being replaced with a "
                  + "copy from another node",
              RETRY_MILLIS));
    }
    if (!isForClients(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    }
    int since = since(call.getMethodDescriptor());
    if (since > level.getAsInt()) {
      return refuse(
          call,
          aboveLevel(
              "",
              name
                  + " requires feature level "
                  + since
                  + ", but the cluster is at level "
                  + level.getAsInt(),
              since));
    }
    return new Checked<>(call, next.startCall(reworded(call), headers));
  }

  private static <Q, R> ServerCall<Q, R> reworded(ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendMessage(R response) {
        super.sendMessage(ResponseWording.of(response));
      }
    };
  }

  private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, RefusedException why) {
    GrpcErrors.close(call, why);
    return new ServerCall.Listener<>() {};
  }

  /** The nodes speak among themselves whatever their builds. */
  private static boolean isForClients(MethodDescriptor<?, ?> method) {
    return method.getFullMethodName().startsWith(OURS)
        && !NodeGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  private static int since(MethodDescriptor<?, ?> method) {
    return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
        ? schema.getMethodDescriptor().getOptions().getExtension(Levels.callSinceLevel)
        : FeatureLevel.FIRST;
  }

  private RefusedException aboveLevel(String field, String message, int since) {
    if (since <= risesTo.getAsInt()) {
      return RefusedException.retryLater(
          ErrorReason.NOT_READY,
          message + "; the level is about to be raised, so retry shortly",
          RETRY_MILLIS);
    }
    return RefusedException.of(
        Refusal.newBuilder()
            .setReason(ErrorReason.UNSUPPORTED)
            .setField(field)
            .setMessage(message)
            .build());
  }

  private Optional<RefusedException> checkResults(Message request, int now) {
    // An older node would compare envelopes by their bytes, and so diverge.
    if (now < FeatureLevel.SAFEGUARDS && Envelope.isIn(request)) {
      return Optional.of(
          aboveLevel(
              "request",
              "encrypted values need feature level 12, but the cluster is at level " + now,
              FeatureLevel.SAFEGUARDS));
    }
    if (now >= FeatureLevel.TABLES) {
      return Optional.empty();
    }
    return ResultLimits.checkOnHeap(request)
        .map(
            tooLarge ->
                risesTo.getAsInt() >= FeatureLevel.TABLES
                    ? aboveLevel(tooLarge.getField(), tooLarge.getMessage(), FeatureLevel.TABLES)
                    : RefusedException.of(tooLarge));
  }

  /** Looks at each message before the service sees it. */
  private final class Checked<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private boolean refused;

    Checked(ServerCall<Q, ?> call, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (refused) {
        return;
      }
      int now = level.getAsInt();
      Optional<RefusedException> refusal =
          gate.find((Message) message, now)
              .map(found -> aboveLevel(found.path(), found.describe(now), found.level()))
              .or(() -> checkResults((Message) message, now));
      if (refusal.isEmpty()) {
        super.onMessage(message);
      } else {
        refused = true;
        GrpcErrors.close(call, refusal.get());
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }
  }
}
