package io.caxton.server.ratis.peer;

import io.caxton.server.ratis.disk.DurableVotes;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.tls.Callers;
import java.util.EnumSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What may enter and leave by the Raft port. Ratis serves its client and admin calls there too,
 * membership changes among them: nothing of ours uses those, so they are refused, and so is whoever
 * is no node by its certificate. What is meant for another node is refused, too ({@link OwnMail}).
 * A granted vote leaves only when it is durable.
 */
public final class RaftPort implements GrpcServices.Customizer, ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(RaftPort.class);
  private static final long COMPLAINT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final String NODES = RaftServerProtocolServiceGrpc.SERVICE_NAME;
  private static final String VOTE =
      RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName();
  private static final String STAND =
      RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName();

  private final ByteString self;
  private final DurableVotes votes;
  private final VoteGate gate;
  private final Cut cut;
  private final Whereabouts whereabouts;
  private final LeaderLine line;
  private final Optional<RatisTls> tls;
  private final Callers callers;
  private final AtomicLong complainedNanos = new AtomicLong(System.nanoTime() - COMPLAINT_NANOS);

  public RaftPort(
      String nodeId,
      DurableVotes votes,
      VoteGate gate,
      Cut cut,
      Whereabouts whereabouts,
      LeaderLine line,
      Optional<RatisTls> tls) {
    self = ByteString.copyFromUtf8(nodeId);
    this.votes = votes;
    this.gate = gate;
    this.cut = cut;
    this.whereabouts = whereabouts;
    this.line = line;
    this.tls = tls;
    callers = tls.map(RatisTls::callers).orElse(Callers.ALL_ALIKE);
  }

  @Override
  public NettyServerBuilder customize(
      NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
    tls.ifPresent(mutual -> builder.sslContext(mutual.port()));
    return builder.intercept(this);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (!NODES.equals(call.getMethodDescriptor().getServiceName())) {
      return refuse(
          call, Status.PERMISSION_DENIED.withDescription("this port is for the nodes alone"));
    }
    SSLSession caller = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (!callers.isNode(caller)) {
      return refuse(call, Status.PERMISSION_DENIED.withDescription(stranger(caller)));
    }
    if (!gate.isOpen() && (VOTE.equals(method) || STAND.equals(method))) {
      return refuse(
          call, Status.UNAVAILABLE.withDescription("this node has not caught up: it has no vote"));
    }
    return new OwnMail<>(
        self,
        cut,
        whereabouts,
        line,
        call,
        next.startCall(VOTE.equals(method) ? new DurableReply<>(call) : call, headers));
  }

  /** Also in the log, now and then: it may be a node whose certificate lacks the name. */
  private String stranger(SSLSession caller) {
    String message =
        "only nodes speak Raft: the caller's certificate bears the names "
            + Callers.shownNames(caller)
            + ", and none of them is in this server's tls-node-names";
    long now = System.nanoTime();
    long last = complainedNanos.get();
    if (now - last >= COMPLAINT_NANOS && complainedNanos.compareAndSet(last, now)) {
      LOG.warn("a caller was refused: {}", message);
    }
    return message;
  }

  private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Holds a granted vote back until it is on disk. */
  private final class DurableReply<Q, R> extends SimpleForwardingServerCall<Q, R> {
    DurableReply(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendMessage(R message) {
      if (message instanceof RequestVoteReplyProto reply && reply.getServerReply().getSuccess()) {
        votes.settle();
      }
      super.sendMessage(message);
    }
  }
}
