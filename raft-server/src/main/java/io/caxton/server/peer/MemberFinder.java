package io.caxton.server.peer;

import io.caxton.server.config.Peer;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.Halt;
import io.caxton.server.error.StartException;
import io.caxton.server.error.Timer;
import io.caxton.server.storage.Identity;
import io.caxton.v1.GetIdentityRequest;
import io.caxton.v1.GetIdentityResponse;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeGrpc;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members when they have other addresses than the log says: at those that they are
 * configured with, or of which somebody has heard. Only a node of this cluster that answers under
 * its own id is believed, and one that is where it was is not looked for elsewhere. The leader then
 * writes into the log where all of them are.
 */
public final class MemberFinder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberFinder.class);
  private static final long LOOK_MILLIS = 1_000;
  private static final long TIMEOUT_MILLIS = 800;

  /** While a member is where it was, it is asked only with every so many looks. */
  private static final int QUIET_LOOKS = 5;

  private final NodeAddress self;
  private final long process;
  private final Supplier<String> clusterKey;
  private final Consensus consensus;
  private final PeerChannels channels;
  private final Executor blocking;
  private final Halt halt;
  private final Places places;

  /** By node: how many looks to leave out. */
  private final Map<String, Integer> quiet = new ConcurrentHashMap<>();

  private final Set<String> underWay = ConcurrentHashMap.newKeySet();
  private final Timer timer = new Timer("caxton-members");

  /**
   * @param self where this node is reached, as far as it is told
   * @param process differs between all processes that ever run as this node
   * @param clusterKey see {@link Identity#clusterKey}
   */
  public MemberFinder(
      NodeAddress self,
      long process,
      Supplier<String> clusterKey,
      Consensus consensus,
      PeerChannels channels,
      List<Peer> configured,
      Executor blocking,
      Halt halt) {
    this.self = self;
    this.process = process;
    this.clusterKey = clusterKey;
    this.consensus = consensus;
    this.channels = channels;
    this.blocking = blocking;
    this.halt = halt;
    places = new Places(self, configured.stream().map(Peer::toNodeAddress).toList());
  }

  /**
   * A copy of a directory must not run beside the other: both would vote as one node. Called before
   * this one does.
   *
   * @param before where this node was when it last ran
   */
  public void requireAlone(NodeAddress before) {
    if (!Places.isSame(before, self)) {
      ask(before)
          .filter(answer -> isFrom(self.getNodeId(), answer) && answer.getProcess() != process)
          .ifPresent(
              twin -> {
                throw new StartException(twinAt(before));
              });
    }
  }

  public void start() {
    timer.scheduleWithFixedDelay(this::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    try {
      ConsensusStatus status = consensus.status();
      for (NodeAddress member : status.members()) {
        if (quiet.merge(member.getNodeId(), -1, Integer::sum) < 0) {
          find(member);
        }
      }
      if (status.leaderReady() && status.membershipStable()) {
        consensus.recordAddresses().exceptionally(this::notYet);
      }
    } catch (RuntimeException e) {
      LOG.warn("could not check the members' addresses, will retry: {}", e.toString());
    }
  }

  private Void notYet(Throwable failure) {
    LOG.debug("the members' new addresses are not in the Raft log yet: {}", failure.toString());
    return null;
  }

  /**
   * Somebody says where a node is, perhaps that node itself: the next look is for it. Any thread.
   */
  public void heard(NodeAddress told) {
    for (NodeAddress member : consensus.status().members()) {
      if (member.getNodeId().equals(told.getNodeId()) && places.heard(member, told)) {
        quiet.put(member.getNodeId(), 0);
      }
    }
  }

  private void find(NodeAddress member) {
    if (underWay.add(member.getNodeId())) {
      blocking.execute(
          () -> {
            try {
              findNow(member);
            } catch (RuntimeException e) {
              LOG.warn(
                  "could not look up the address of node {}: {}", member.getNodeId(), e.toString());
            } finally {
              underWay.remove(member.getNodeId());
            }
          });
    }
  }

  private void findNow(NodeAddress member) {
    String id = member.getNodeId();
    for (NodeAddress place : places.of(member)) {
      Optional<GetIdentityResponse> answer = ask(place);
      if (answer.isEmpty()) {
        continue;
      }
      if (!isFrom(id, answer.get())) {
        // A stale DNS record led to another node, and an open connection is never resolved again.
        channels.redial(place.getClientAddress());
        continue;
      }
      if (id.equals(self.getNodeId()) && answer.get().getProcess() != process) {
        halt.halt(twinAt(place), new IllegalStateException("two processes use the same node id"));
        return;
      }
      NodeAddress found = Places.byItsOwnWord(place, answer.get().getAddressesList());
      // A node in test mode has no Raft address.
      if (!Places.isSame(member, found) && !member.getRaftAddress().isEmpty()) {
        LOG.warn("node {} has moved to {}", id, found.getClientAddress());
      }
      quiet.put(id, QUIET_LOOKS);
      consensus.reached(found);
      answer.get().getAddressesList().forEach(this::heard);
      return;
    }
  }

  private boolean isFrom(String id, GetIdentityResponse answer) {
    return answer.getNodeId().equals(id)
        && Identity.key(answer.getClusterId(), answer.getClusterMark()).equals(clusterKey.get());
  }

  private String twinAt(NodeAddress place) {
    return "another process runs as node "
        + self.getNodeId()
        + " at "
        + place.getClientAddress()
        + ", and this data directory is a copy of that process's directory. Stop that "
        + "process, or turn the copy into a separate cluster with 'caxton rescue "
        + "--copy'";
  }

  private Optional<GetIdentityResponse> ask(NodeAddress place) {
    try {
      return Optional.of(
          NodeGrpc.newBlockingStub(channels.to(place.getClientAddress()))
              .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
              .getIdentity(GetIdentityRequest.newBuilder().setCaller(self).build()));
    } catch (RuntimeException noAnswer) {
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
