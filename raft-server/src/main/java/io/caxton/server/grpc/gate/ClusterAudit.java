package io.caxton.server.grpc.gate;

import io.caxton.server.access.CallPolicies;
import io.caxton.server.access.Principal;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.CallPolicy;
import io.caxton.v1.ChangeMembersRequest;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.CutOffRequest;
import io.caxton.v1.RaiseFeatureLevelRequest;
import io.caxton.v1.RecordAuditRequest;
import io.caxton.v1.TransferLeadershipRequest;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds cluster operations to the audit log. They are not commands, so the state machine does not
 * see them.
 */
public record ClusterAudit(
    Consensus consensus,
    Function<RecordAuditRequest, CompletableFuture<?>> log,
    Executor blocking,
    ServerInterceptor inner)
    implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterAudit.class);
  private static final long WAIT_SECONDS = 2;
  private static final int TARGET_LENGTH_MAX = 200;
  private static final int ENTRY_BYTES_MAX = 2_048;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall.Listener<Q> service = inner.interceptCall(call, headers, next);
    CallPolicy.Audit audit = CallPolicies.of(call.getMethodDescriptor()).getAudit();
    if (audit == CallPolicy.Audit.AUDIT_UNSPECIFIED) {
      return service;
    }
    String action = call.getMethodDescriptor().getBareMethodName();
    return new SimpleForwardingServerCallListener<>(service) {
      private String target = "";

      @Override
      public void onMessage(Q request) {
        target = target(request);
        super.onMessage(request);
      }

      @Override
      public void onHalfClose() {
        String identity = Principal.current().name();
        if (identity.isEmpty() || !runsHere(audit)) {
          super.onHalfClose();
        } else {
          record(identity, action, target).thenRunAsync(service::onHalfClose, blocking);
        }
      }
    };
  }

  /** Rejects an entry from another node that this class would not have made. */
  public static void check(AuditEntry entry) {
    boolean audited =
        ClusterGrpc.getServiceDescriptor().getMethods().stream()
            .filter(call -> entry.getAction().equals(call.getBareMethodName()))
            .anyMatch(
                call -> CallPolicies.of(call).getAudit() != CallPolicy.Audit.AUDIT_UNSPECIFIED);
    if (!audited || entry.getSerializedSize() > ENTRY_BYTES_MAX) {
      throw RefusedException.invalid(
          "entry", "must describe a cluster operation in at most " + ENTRY_BYTES_MAX + " bytes");
    }
  }

  private boolean runsHere(CallPolicy.Audit audit) {
    return audit == CallPolicy.Audit.ON_ANY_NODE || consensus.status().leaderReady();
  }

  /** Never fails, because a missing quorum must not block repairs. */
  private CompletableFuture<?> record(String identity, String action, String target) {
    AuditEntry.Builder entry =
        AuditEntry.newBuilder()
            .setIdentity(identity)
            .setAction(action)
            .setTarget(target.substring(0, Math.min(target.length(), TARGET_LENGTH_MAX)));
    return log.apply(RecordAuditRequest.newBuilder().setEntry(entry).build())
        .orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(
            failure -> {
              LOG.warn("{} called {}, which could not be added to the audit log", identity, action);
              return null;
            });
  }

  private static String target(Object request) {
    return switch (request) {
      case TransferLeadershipRequest transfer -> transfer.getNodeId();
      case ChangeMembersRequest change when change.hasRemove() -> "remove " + change.getRemove();
      case ChangeMembersRequest change when change.hasPromote() -> "promote " + change.getPromote();
      case ChangeMembersRequest change -> "add " + change.getAddListener().getNodeId();
      case RaiseFeatureLevelRequest raise -> Integer.toString(raise.getLevel());
      case CutOffRequest cut -> String.join(",", cut.getNodeIdsList());
      default -> "";
    };
  }
}
