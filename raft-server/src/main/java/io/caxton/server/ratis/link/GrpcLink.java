package io.caxton.server.ratis.link;

import io.caxton.server.ratis.peer.RatisTls;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;

/** A link to a node of an older release, by Ratis's gRPC service. */
final class GrpcLink implements Link {
  static final int WINDOW_BYTES = 4 << 20;

  private final ManagedChannel channel;
  private final RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub stub;

  /** Replies, and at last a failure. */
  private final BlockingQueue<Object> arrived = new LinkedBlockingQueue<>();

  private StreamObserver<AppendEntriesRequestProto> appends;
  private StreamObserver<InstallSnapshotRequestProto> chunks;

  GrpcLink(String address, Optional<RatisTls> tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(address)
            .proxyDetector(target -> null)
            .disableRetry()
            .flowControlWindow(WINDOW_BYTES);
    tls.ifPresentOrElse(mutual -> builder.sslContext(mutual.grpcCaller()), builder::usePlaintext);
    channel = builder.build();
    stub = RaftServerProtocolServiceGrpc.newStub(channel);
  }

  @Override
  public void send(MessageLite request) {
    switch (request) {
      case AppendEntriesRequestProto append -> {
        appends = appends == null ? stub.appendEntries(new Replies<>()) : appends;
        appends.onNext(append);
      }
      case InstallSnapshotRequestProto chunk -> {
        chunks = chunks == null ? stub.installSnapshot(new Replies<>()) : chunks;
        chunks.onNext(chunk);
      }
      case RequestVoteRequestProto vote -> stub.requestVote(vote, new Replies<>());
      case StartLeaderElectionRequestProto stand ->
          stub.startLeaderElection(stand, new Replies<>());
      // Such a leader always hurries.
      case ReadIndexRequestProto hurry -> arrived.add(ReadIndexReplyProto.getDefaultInstance());
      default -> throw new IllegalArgumentException("not a Raft request: " + request.getClass());
    }
  }

  @Override
  public MessageLite receive(int timeoutMillis) throws IOException {
    try {
      Object next =
          timeoutMillis == NO_TIME_LIMIT
              ? arrived.take()
              : arrived.poll(timeoutMillis, TimeUnit.MILLISECONDS);
      return switch (next) {
        case null ->
            throw new SocketTimeoutException("no response within " + timeoutMillis + " ms");
        case Throwable failure -> throw new IOException(failure.getMessage(), failure);
        default -> (MessageLite) next;
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  @Override
  public void close() {
    arrived.add(new IOException("the link is closed"));
    channel.shutdownNow();
  }

  private final class Replies<R> implements StreamObserver<R> {
    @Override
    public void onNext(R reply) {
      arrived.add(reply);
    }

    @Override
    public void onError(Throwable failure) {
      arrived.add(failure);
    }

    @Override
    public void onCompleted() {}
  }
}
