package io.caxton.server.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.ratis.peer.Whereabouts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class DialerTest {
  private static final RaftPeerId PEER = RaftPeerId.valueOf("n2");
  private static final RaftRpcRequestProto ENVELOPE =
      RaftRpcRequestProto.newBuilder().setReplyId(PEER.toByteString()).build();
  private static final MessageLite VOTE = RequestVoteRequestProto.getDefaultInstance();

  private final Whereabouts whereabouts = new Whereabouts();
  private final Dialer dialer = new Dialer(whereabouts, Optional.empty());
  private ServerSocketChannel peer;

  @BeforeEach
  void listen() throws IOException {
    peer =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    String address = "127.0.0.1:" + peer.socket().getLocalPort();
    whereabouts.heard(List.of(RaftPeer.newBuilder().setId(PEER).setAddress(address).build()));
  }

  @AfterEach
  void close() throws IOException {
    dialer.close();
    peer.close();
  }

  @Test
  void shouldGoOnDiallingForACallerThatGaveUp() throws IOException {
    Thread.currentThread().interrupt();
    assertThatThrownBy(this::vote).isInstanceOf(InterruptedIOException.class);
    assertThat(Thread.interrupted()).isTrue();

    try (Link accepted = accept(false)) {
      assertThat(accepted.receive(10_000)).isEqualTo(VOTE);
    }
  }

  @Test
  void shouldGiveANewLeaderTheLinkOfItsVote() throws Exception {
    FutureTask<RequestVoteReplyProto> voting = voteAside();
    try (Link accepted = accept(false)) {
      accepted.receive(10_000);
      accepted.send(RequestVoteReplyProto.newBuilder().setTerm(7).build());
      assertThat(voting.get().getTerm()).isEqualTo(7);
      peer.close();

      try (Link taken = dialer.take(PEER)) {
        taken.send(AppendEntriesRequestProto.getDefaultInstance());

        assertThat(accepted.receive(10_000)).isInstanceOf(AppendEntriesRequestProto.class);
      }
    }
  }

  @Test
  void shouldSayThatOnlyThePeerHasTls() throws IOException {
    FutureTask<RequestVoteReplyProto> voting = voteAside();

    accept(true).close();

    assertThatThrownBy(voting::get)
        .hasMessageContaining("the peer uses TLS but this node does not");
  }

  private FutureTask<RequestVoteReplyProto> voteAside() {
    FutureTask<RequestVoteReplyProto> voting = new FutureTask<>(this::vote);
    Thread.ofPlatform().start(voting);
    return voting;
  }

  private RequestVoteReplyProto vote() throws IOException {
    return dialer.call(ENVELOPE, VOTE, RequestVoteReplyProto.class);
  }

  private Link accept(boolean saysTls) throws IOException {
    SocketChannel channel = peer.accept();
    assertThat(Greeting.is(Greeting.read(channel.socket()))).isTrue();
    Greeting.send(channel.socket(), saysTls);
    return new SocketLink(channel, channel.socket());
  }
}
