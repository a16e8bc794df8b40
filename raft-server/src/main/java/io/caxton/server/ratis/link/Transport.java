package io.caxton.server.ratis.link;

import io.caxton.server.ratis.peer.Inbox;
import io.caxton.server.ratis.peer.RatisTls;
import io.caxton.server.ratis.peer.Whereabouts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis's messages on plain sockets, in place of its gRPC transport, which costs several threads'
 * hand-overs for each of them.
 */
public final class Transport implements ServerFactory, RaftServerRpc {
  private static final String PARAMETER = "caxton.transport";

  /** Ratis makes it by its name, and finds the transport through it. */
  public static final class Kind implements RpcType {
    @Override
    public String name() {
      return Kind.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
      return parameters.getNonNull(PARAMETER, Transport.class);
    }
  }

  /** Makes what brings a leader's log to one follower. */
  @FunctionalInterface
  public interface Appenders {
    LogAppender of(
        RaftServer.Division division, LeaderState leader, FollowerInfo follower, Dialer dialer);
  }

  private final InetSocketAddress address;
  private final Inbox inbox;
  private final Whereabouts whereabouts;
  private final Optional<RatisTls> tls;
  private final ThreadGroup threads;
  private final Appenders appenders;
  private final Dialer dialer;
  private final Hurry hurry;

  /** By follower: the newest one, which may have ended. */
  private final Map<RaftPeerId, LogAppender> appending = new ConcurrentHashMap<>();

  private volatile Optional<RaftPort> port = Optional.empty();

  public Transport(
      InetSocketAddress address,
      Inbox inbox,
      Whereabouts whereabouts,
      Optional<RatisTls> tls,
      ThreadGroup threads,
      Appenders appenders) {
    this.address = address;
    this.inbox = inbox;
    this.whereabouts = whereabouts;
    this.tls = tls;
    this.threads = threads;
    this.appenders = appenders;
    dialer = new Dialer(whereabouts, tls);
    hurry = new Hurry(dialer);
  }

  public Hurry hurry() {
    return hurry;
  }

  /** As this node saw them when it led last. */
  public List<FollowerInfo> followers() {
    return appending.values().stream().map(LogAppender::getFollower).toList();
  }

  public Parameters asParameters() {
    Parameters parameters = new Parameters();
    parameters.put(PARAMETER, this, Transport.class);
    return parameters;
  }

  @Override
  public RpcType getRpcType() {
    return new Kind();
  }

  @Override
  public RaftServerRpc newRaftServerRpc(RaftServer server) {
    inbox.deliverTo(
        server,
        follower ->
            Optional.ofNullable(appending.get(follower)).ifPresent(LogAppender::triggerHeartbeat));
    return this;
  }

  @Override
  public LogAppender newLogAppender(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    LogAppender appender = appenders.of(division, leader, follower, dialer);
    appending.put(follower.getId(), appender);
    return appender;
  }

  @Override
  public void start() throws IOException {
    port = Optional.of(new RaftPort(address, inbox, tls, threads));
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return address;
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    whereabouts.heard(peers);
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
    dialer.forget(peer);
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    return dialer.call(request.getServerRequest(), request, RequestVoteReplyProto.class);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return dialer.call(request.getServerRequest(), request, StartLeaderElectionReplyProto.class);
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return dialer.call(request.getServerRequest(), request, AppendEntriesReplyProto.class);
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
      throws IOException {
    return dialer.call(request.getServerRequest(), request, InstallSnapshotReplyProto.class);
  }

  @Override
  public void close() {
    port.ifPresent(RaftPort::close);
    dialer.close();
  }
}
