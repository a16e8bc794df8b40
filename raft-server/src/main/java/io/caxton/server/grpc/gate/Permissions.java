package io.caxton.server.grpc.gate;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.tls.Callers;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NodeGrpc;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLSession;

/**
 * Keeps what nodes ask each other to the nodes, and what changes the cluster to its operators. A
 * call that is added to one of these services is kept too, unless it is named here.
 */
public final class Permissions implements ServerInterceptor {
  /** Everybody may see how the nodes are; the library finds the leader so. */
  private static final Set<String> FOR_ALL =
      Set.of(
          ClusterGrpc.getGetNodeMethod().getFullMethodName(),
          ClusterGrpc.getGetStatusMethod().getFullMethodName());

  private final Callers callers;
  private final ServerInterceptor inner;

  /**
   * @param inner asked about the calls that are permitted
   */
  public Permissions(Callers callers, ServerInterceptor inner) {
    this.callers = callers;
    this.inner = inner;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<String> missing =
        missing(
            call.getMethodDescriptor(), call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    if (missing.isEmpty()) {
      return inner.interceptCall(call, headers, next);
    }
    GrpcErrors.close(call, RefusedException.of(ErrorReason.PERMISSION_DENIED, missing.get()));
    return new ServerCall.Listener<>() {};
  }

  private Optional<String> missing(MethodDescriptor<?, ?> method, SSLSession caller) {
    String service = method.getServiceName();
    if (NodeGrpc.SERVICE_NAME.equals(service) && !callers.isNode(caller)) {
      return Optional.of(refusal(method, caller, "nodes", "tls-node-names"));
    }
    if (ClusterGrpc.SERVICE_NAME.equals(service)
        && !FOR_ALL.contains(method.getFullMethodName())
        && !callers.isOperator(caller)) {
      return Optional.of(
          refusal(method, caller, "operators and nodes", "tls-operator-names or tls-node-names"));
    }
    return Optional.empty();
  }

  private static String refusal(
      MethodDescriptor<?, ?> method, SSLSession caller, String whom, String settings) {
    return ("%s is restricted to %s: the caller's certificate has the names %s, and none "
            + "of them is in this server's %s")
        .formatted(method.getBareMethodName(), whom, Callers.shownNames(caller), settings);
  }
}
