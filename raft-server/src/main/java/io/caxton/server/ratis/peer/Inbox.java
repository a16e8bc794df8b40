package io.caxton.server.ratis.peer;

import io.caxton.server.error.Fatal;
import io.caxton.server.ratis.disk.DurableVotes;
import io.caxton.server.ratis.disk.VoteGate;
import io.caxton.server.tls.Callers;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What may enter and leave by the Raft port. Refused are callers that are no nodes by their
 * certificate, and what is meant for another node: addresses change hands, and a leader would count
 * one log twice. A granted vote leaves only when it is durable. Thread-safe.
 */
public final class Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);
  private static final long COMPLAINT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final ByteString self;
  private final DurableVotes votes;
  private final VoteGate gate;
  private final Cut cut;
  private final Whereabouts whereabouts;
  private final LeaderLine line;
  private final AppendOrder order;
  private final Callers callers;
  private final AtomicLong complainedNanos = new AtomicLong(System.nanoTime() - COMPLAINT_NANOS);
  private final HeldEntries held = new HeldEntries();
  private volatile RaftServer server;
  private volatile Consumer<RaftPeerId> hurry;

  public Inbox(
      String nodeId,
      DurableVotes votes,
      VoteGate gate,
      Cut cut,
      Whereabouts whereabouts,
      LeaderLine line,
      AppendOrder order,
      Optional<RatisTls> tls) {
    self = ByteString.copyFromUtf8(nodeId);
    this.votes = votes;
    this.gate = gate;
    this.cut = cut;
    this.whereabouts = whereabouts;
    this.line = line;
    this.order = order;
    callers = tls.map(RatisTls::callers).orElse(Callers.ALL_ALIKE);
  }

  /**
   * Before the port opens.
   *
   * @param onHurry told of a follower that asks to hear of commits at once
   */
  public void deliverTo(RaftServer ratis, Consumer<RaftPeerId> onHurry) {
    hurry = onHurry;
    server = ratis;
  }

  public LeaderLine.Connection connection() {
    return line.new Connection();
  }

  /**
   * Why this caller is not heard. Also in the log, now and then: it may be a node whose certificate
   * lacks the name.
   *
   * @param caller null without TLS
   */
  public Optional<String> objection(SSLSession caller) {
    if (callers.isNode(caller)) {
      return Optional.empty();
    }
    String message =
        "only nodes may use the Raft port: the caller's certificate has the names "
            + Callers.shownNames(caller)
            + ", and none of them is in this server's tls-node-names";
    long now = System.nanoTime();
    long last = complainedNanos.get();
    if (now - last >= COMPLAINT_NANOS && complainedNanos.compareAndSet(last, now)) {
      LOG.warn("rejected a Raft connection: {}", message);
    }
    return Optional.of(message);
  }

  /**
   * @param answer called once, on any thread: with the reply, or a {@link StringValue} that says
   *     why there is none
   */
  public void take(MessageLite request, LeaderLine.Connection from, Consumer<MessageLite> answer) {
    try {
      switch (request) {
        case AppendEntriesRequestProto append -> append(append, from, answer);
        case RequestVoteRequestProto vote -> answer.accept(vote(vote));
        case StartLeaderElectionRequestProto stand -> {
          requireVoter(stand.getServerRequest());
          answer.accept(server.startLeaderElection(stand));
        }
        case InstallSnapshotRequestProto chunk -> answer.accept(install(chunk));
        case ReadIndexRequestProto waits -> {
          requireOwn(waits.getServerRequest());
          hurry.accept(RaftPeerId.valueOf(waits.getServerRequest().getRequestorId()));
          answer.accept(ReadIndexReplyProto.getDefaultInstance());
        }
        default -> throw new IOException("the message is not a Raft request");
      }
    } catch (IOException | RuntimeException e) {
      answer.accept(refusal(e));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Its failure is the answer.
  private void append(
      AppendEntriesRequestProto request, LeaderLine.Connection from, Consumer<MessageLite> answer)
      throws IOException {
    requireOwn(request.getServerRequest());
    from.heard();
    whereabouts.arriving(request.getEntriesList());
    CompletableFuture<AppendEntriesReplyProto> reply =
        request.getEntriesCount() == 0
            ? server.appendEntriesAsync(request)
            : appendEntries(request);
    reply.whenComplete(
        Fatal.guard((done, thrown) -> answer.accept(thrown == null ? done : refusal(thrown))));
  }

  private CompletableFuture<AppendEntriesReplyProto> appendEntries(
      AppendEntriesRequestProto request) throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    ListenerTimer.endBefore(request.getEntriesList(), division);
    CompletableFuture<AppendEntriesReplyProto> reply =
        order.next(() -> server.appendEntriesAsync(request));
    held.release(request.getEntriesList(), division);
    return reply;
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    requireVoter(request.getServerRequest());
    RequestVoteReplyProto reply = server.requestVote(request);
    // A pre-vote binds nobody, and writes nothing.
    if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
      votes.settle();
    }
    return reply;
  }

  private InstallSnapshotReplyProto install(InstallSnapshotRequestProto chunk) throws IOException {
    requireOwn(chunk.getServerRequest());
    RaftServer.Division division = division(chunk.getServerRequest());
    return order.between(() -> server.installSnapshot(OfferedMembers.screen(chunk, division)));
  }

  private RaftServer.Division division(RaftRpcRequestProto envelope) throws IOException {
    return server.getDivision(ProtoUtils.toRaftGroupId(envelope.getRaftGroupId()));
  }

  private void requireVoter(RaftRpcRequestProto envelope) throws IOException {
    if (!gate.isOpen()) {
      throw new IOException("this node cannot vote until it has caught up");
    }
    requireOwn(envelope);
  }

  private void requireOwn(RaftRpcRequestProto envelope) throws IOException {
    ByteString receiver = envelope.getReplyId();
    if (!receiver.isEmpty() && !receiver.equals(self)) {
      throw new IOException(
          "this is node "
              + self.toStringUtf8()
              + ", but the Raft message is addressed to "
              + receiver.toStringUtf8());
    }
    if (cut.stops(envelope)) {
      throw new IOException("this node is partitioned by a failure drill");
    }
  }

  private static StringValue refusal(Throwable thrown) {
    Throwable cause = JavaUtils.unwrapCompletionException(thrown);

    return StringValue.of(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }
}
