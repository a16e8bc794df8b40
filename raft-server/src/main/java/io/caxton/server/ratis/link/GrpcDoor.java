package io.caxton.server.ratis.link;

import io.caxton.server.ratis.peer.Inbox;
import io.caxton.server.ratis.peer.LeaderLine;
import io.caxton.server.ratis.peer.RatisTls;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalAddress;
import org.apache.ratis.thirdparty.io.netty.channel.local.LocalServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Ratis's gRPC service, for nodes of older releases. It has no port of its own: {@link RaftPort}
 * hands it the connections that begin without a greeting.
 */
final class GrpcDoor extends RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase
    implements ServerInterceptor {
  private final Inbox inbox;
  private final EventLoopGroup threads =
      new NioEventLoopGroup(1, new DefaultThreadFactory("raft-grpc", true));
  private final LocalServerChannel entrance = new LocalServerChannel();
  private final Server server;

  GrpcDoor(Inbox inbox, Optional<RatisTls> tls) throws IOException {
    this.inbox = inbox;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(LocalAddress.ANY)
            .channelFactory(() -> entrance)
            .bossEventLoopGroup(threads)
            .workerEventLoopGroup(threads)
            .maxInboundMessageSize(Frames.BYTES_MAX)
            .flowControlWindow(GrpcLink.WINDOW_BYTES)
            .addService(this)
            .intercept(this);
    tls.ifPresent(mutual -> builder.sslContext(mutual.grpcPort()));
    server = builder.build().start();
  }

  /** Takes over a connection of which these bytes have been read. */
  void take(SocketChannel channel, byte[] read) {
    NioSocketChannel accepted = new NioSocketChannel(entrance, channel);
    accepted
        .pipeline()
        .addFirst(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelActive(ChannelHandlerContext context) {
                context.fireChannelActive();
                context.fireChannelRead(Unpooled.wrappedBuffer(read));
              }
            });
    entrance.pipeline().fireChannelRead(accepted);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Nobody waits for the threads' end.
  void close() {
    server.shutdownNow();
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<String> objection =
        inbox.objection(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    if (objection.isEmpty()) {
      return next.startCall(call, headers);
    }
    call.close(Status.PERMISSION_DENIED.withDescription(objection.get()), new Metadata());
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void requestVote(
      RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
    new Exchange<>(RequestVoteReplyProto.class, replies).only(request);
  }

  @Override
  public void startLeaderElection(
      StartLeaderElectionRequestProto request,
      StreamObserver<StartLeaderElectionReplyProto> replies) {
    new Exchange<>(StartLeaderElectionReplyProto.class, replies).only(request);
  }

  @Override
  public StreamObserver<AppendEntriesRequestProto> appendEntries(
      StreamObserver<AppendEntriesReplyProto> replies) {
    return new Exchange<>(AppendEntriesReplyProto.class, replies);
  }

  @Override
  public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
      StreamObserver<InstallSnapshotReplyProto> replies) {
    return new Exchange<>(InstallSnapshotReplyProto.class, replies);
  }

  /** One call, which ends when all its requests are answered, or one is refused. */
  private final class Exchange<Q extends MessageLite, R> implements StreamObserver<Q> {
    private final Class<R> kind;
    private final StreamObserver<R> replies;
    private final LeaderLine.Connection connection = inbox.connection();

    // Guarded by this.
    private int open = 1;
    private boolean refused;

    Exchange(Class<R> kind, StreamObserver<R> replies) {
      this.kind = kind;
      this.replies = replies;
    }

    void only(Q request) {
      onNext(request);
      onCompleted();
    }

    @Override
    public void onNext(Q request) {
      if (admit()) {
        inbox.take(request, connection, this::answer);
      }
    }

    private synchronized boolean admit() {
      open++;
      return !refused;
    }

    private synchronized void answer(MessageLite reply) {
      if (refused) {
        return;
      }
      if (reply instanceof StringValue refusal) {
        refused = true;
        replies.onError(
            Status.FAILED_PRECONDITION.withDescription(refusal.getValue()).asException());
      } else {
        replies.onNext(kind.cast(reply));
        onCompleted();
      }
    }

    @Override
    public synchronized void onError(Throwable cancelled) {
      if (!refused) {
        refused = true;
        connection.broke();
      }
    }

    @Override
    public synchronized void onCompleted() {
      if (--open == 0 && !refused) {
        replies.onCompleted();
      }
    }
  }
}
