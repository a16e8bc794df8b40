package io.caxton.server.ratis.leader;

import io.caxton.server.error.Timer;
import io.caxton.server.ratis.peer.LeaderLine;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a leader whose process has ended without waiting for a time-out. Its connections break;
 * each follower then asks it and the others for a pre-vote, which changes nothing there and tells
 * where their logs end. If the leader cannot be reached and a majority can, the one with most of
 * the log stands for election. In every other case the time-outs decide.
 */
public final class Succession implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  /** An answer that takes longer saves nothing against a time-out. */
  private static final long ANSWER_MILLIS = 300;

  /** Where a voter's log ends; of two that end alike the smaller id comes first. */
  record Standing(String nodeId, long term, TermIndex last) {
    boolean isBehind(Standing other) {
      int order = last.compareTo(other.last);
      return order < 0 || (order == 0 && nodeId.compareTo(other.nodeId) > 0);
    }
  }

  private final RaftServer server;
  private final RaftServer.Division division;
  private final LeaderLine line;

  private final BooleanSupplier mayLead;
  private final ExecutorService worker = new Timer("raft-succession");
  private final ExecutorService questions = Executors.newVirtualThreadPerTaskExecutor();
  private final AtomicLong stood = new AtomicLong();

  public Succession(
      RaftServer server, RaftServer.Division division, LeaderLine line, BooleanSupplier mayLead) {

    this.server = server;
    this.division = division;
    this.line = line;

    this.mayLead = mayLead;
  }

  public Succession start() {
    line.whenBroken(this::lookSoon);
    return this;
  }

  /** How often this node stood for election in this way. */
  public long stood() {
    return stood.get();
  }

  private void lookSoon() {
    try {
      worker.execute(this::look);
    } catch (RejectedExecutionException closed) {
      LOG.debug("stopped checking the leader because the node is shutting down");
    }
  }

  private void look() {
    try {
      RaftPeerId leader = division.getInfo().getLeaderId();
      if (leader != null && isOrphan() && mayLead.getAsBoolean() && isGone(leader)) {
        standIfFirst(leader);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.debug(
          "could not start an early election; waiting for the election timeout: {}", e.toString());
    }
  }

  private boolean isOrphan() {
    return line.isBroken() && division.getInfo().isFollower();
  }

  /** One that is merely silent may be busy. */
  private boolean isGone(RaftPeerId leader) throws InterruptedException {
    return ask(List.of(leader)).getFirst().state() == Future.State.FAILED;
  }

  private void standIfFirst(RaftPeerId leader) throws InterruptedException, IOException {
    RaftConfiguration members = division.getRaftConf();
    if (!members.getPreviousPeers().isEmpty()) {
      return;
    }
    List<RaftPeerId> voters = members.getCurrentPeers().stream().map(RaftPeer::getId).toList();
    List<Standing> others =
        ask(voters.stream().filter(id -> !id.equals(leader) && !id.equals(server.getId())).toList())
            .stream()
            .filter(answer -> answer.state() == Future.State.SUCCESS)
            .map(Future::resultNow)
            .toList();
    Standing own = own();
    if (isFirst(own, others, voters.size()) && isOrphan()) {
      stood.incrementAndGet();
      LOG.info("the leader {} is gone: starting an election", leader);
      // In the leader's name, as if it had handed over: Ratis refuses it once another one leads.
      server.startLeaderElection(
          StartLeaderElectionRequestProto.newBuilder()
              .setServerRequest(envelope(server.getId()).setRequestorId(leader.toByteString()))
              .setLeaderLastEntry(own.last.toProto())
              .build());
    }
  }

  /** Whether a majority would vote for it, and no election has begun. */
  static boolean isFirst(Standing own, List<Standing> others, int voters) {
    return others.size() + 1 > voters / 2
        && others.stream().noneMatch(other -> other.term > own.term || own.isBehind(other));
  }

  private Standing own() {
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    return new Standing(
        server.getId().toString(),
        division.getInfo().getCurrentTerm(),
        last == null ? TermIndex.INITIAL_VALUE : last);
  }

  private List<Future<Standing>> ask(List<RaftPeerId> peers) throws InterruptedException {
    return questions.invokeAll(
        peers.stream().<Callable<Standing>>map(peer -> () -> ask(peer)).toList(),
        ANSWER_MILLIS,
        TimeUnit.MILLISECONDS);
  }

  private Standing ask(RaftPeerId peer) throws IOException {
    Standing own = own();
    RequestVoteReplyProto reply =
        server
            .getServerRpc()
            .requestVote(
                RequestVoteRequestProto.newBuilder()
                    .setServerRequest(envelope(peer))
                    .setPreVote(true)
                    .setCandidateTerm(own.term)
                    .setCandidateLastEntry(own.last.toProto())
                    .build());
    return new Standing(peer.toString(), reply.getTerm(), TermIndex.valueOf(reply.getLastEntry()));
  }

  private RaftRpcRequestProto.Builder envelope(RaftPeerId receiver) {
    return ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), receiver);
  }

  @Override
  public void close() {
    worker.shutdownNow();
    questions.shutdownNow();
  }
}
