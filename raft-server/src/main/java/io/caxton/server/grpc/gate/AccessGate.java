package io.caxton.server.grpc.gate;

import io.caxton.server.access.AccessPolicy;
import io.caxton.server.access.AccessRules.Requirement;
import io.caxton.server.access.AccessRules.Rule;
import io.caxton.server.access.Permission;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.tls.Callers;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetNodeResponse;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/** The access check of every call, whether it came over gRPC, a multiplexed stream or HTTP. */
public final class AccessGate implements ServerInterceptor {
  public static final String NEEDS_NODE_NAMES =
      "access control needs tls-node-names on every node, because any client certificate"
          + " could otherwise act as a node";
  private static final Set<String> WITHOUT_DATA = Set.of("GetTerm", "GetIdentity");

  private final AccessPolicy policy;
  private final Supplier<State> state;
  private final boolean tls;
  private final ServerInterceptor inner;
  private final Map<String, Optional<GuardedCall.Kind>> kinds = new ConcurrentHashMap<>();
  private final Set<GuardedCall<?, ?>> open = ConcurrentHashMap.newKeySet();

  /**
   * @param inner sees the calls that are permitted
   */
  public AccessGate(
      AccessPolicy policy, Supplier<State> state, boolean tls, ServerInterceptor inner) {
    this.policy = policy;
    this.state = state;
    this.tls = tls;
    this.inner = inner;
  }

  /** Ends the streams and long polls whose callers have lost their permission. */
  public void recheck() {
    open.forEach(GuardedCall::recheck);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    MethodDescriptor<Q, R> method = call.getMethodDescriptor();
    Optional<GuardedCall.Kind> kind =
        kinds.computeIfAbsent(method.getFullMethodName(), name -> GuardedCall.Kind.of(method));
    if (kind.isEmpty()) {
      return deny(call, method.getBareMethodName() + " has no access rule");
    }
    Attributes attributes = call.getAttributes();
    SSLSession session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    Rule rule = kind.get().rule();
    if (rule.permission() == Permission.NODE) {
      if (lacksNodeNames() && policy.isOn() && !WITHOUT_DATA.contains(rule.call())) {
        return deny(call, NEEDS_NODE_NAMES);
      }
      return policy.callers().isNode(session)
              && (!tls || Callers.certificateNames(session).isPresent())
          ? inner.interceptCall(call, headers, next)
          : deny(call, restricted(rule, session, "nodes", "tls-node-names"));
    }
    Principal caller = attributes.get(Principal.KEY);
    if (caller == null) {
      caller = policy.ofGrpc(headers, session);
    }
    if (rule.permission() == Permission.PUBLIC) {
      boolean known = caller.isAdmittedWhenOff() || policy.authenticate(caller).isEmpty();
      return inner.interceptCall(known ? call : discoveryOnly(call), headers, next);
    }
    return new GuardedCall<>(call, kind.get(), caller, this).start(inner, headers, next);
  }

  Optional<RefusedException> check(
      ServerCall<?, ?> call, Principal caller, Rule rule, Requirement needed) {
    boolean wasOn = policy.isOn();
    Optional<RefusedException> refusal = policy.check(caller, rule.call(), needed);
    if (refusal.isPresent()
        || needed.permission() != Permission.OPERATE
        || (wasOn && policy.isOn())) {
      return refusal;
    }
    return checkOperatorCertificate(rule, call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
        .map(why -> RefusedException.of(ErrorReason.PERMISSION_DENIED, why));
  }

  /** Without access control, only the settings say who an operator is. */
  private Optional<String> checkOperatorCertificate(Rule rule, SSLSession session) {
    if (lacksNodeNames() && rule.call().equals("EnableAccess")) {
      return Optional.of(NEEDS_NODE_NAMES);
    }
    // Without access control every client can read all fleets, and so their references too.
    return policy.callers().isOperator(session) || rule.call().equals("ListReferences")
        ? Optional.empty()
        : Optional.of(
            restricted(
                rule, session, "operators and nodes", "tls-operator-names or tls-node-names"));
  }

  public boolean lacksNodeNames() {
    return tls && !policy.callers().areToldApart();
  }

  Supplier<State> state() {
    return state;
  }

  Set<GuardedCall<?, ?>> openCalls() {
    return open;
  }

  private static String restricted(Rule rule, SSLSession caller, String whom, String settings) {
    return ("%s is restricted to %s: the caller's certificate has the names %s, and none "
            + "of them is in this server's %s")
        .formatted(rule.call(), whom, Callers.shownNames(caller), settings);
  }

  private static <Q> ServerCall.Listener<Q> deny(ServerCall<Q, ?> call, String why) {
    GrpcErrors.close(call, RefusedException.of(ErrorReason.PERMISSION_DENIED, why));
    return new ServerCall.Listener<>() {};
  }

  /** A client with a bad token must still find the leader, which then says what is wrong. */
  private static <Q, R> ServerCall<Q, R> discoveryOnly(ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      @SuppressWarnings("unchecked") // GetNode is the only public call.
      public void sendMessage(R response) {
        GetNodeResponse node = (GetNodeResponse) response;
        super.sendMessage(
            (R)
                GetNodeResponse.newBuilder()
                    .setNodeId(node.getNodeId())
                    .setRole(node.getRole())
                    .setTerm(node.getTerm())
                    .setReady(node.getReady())
                    .setLeaderId(node.getLeaderId())
                    .setLeaderClientAddress(node.getLeaderClientAddress())
                    .addAllMembers(node.getMembersList())
                    .setFeatureLevel(node.getFeatureLevel())
                    .setAccessControl(node.getAccessControl())
                    .build());
      }
    };
  }
}
