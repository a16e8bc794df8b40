package io.caxton.server.storage;

import io.caxton.state.limit.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a node may take part with the directory it has. An empty directory never forms or
 * joins a cluster by itself, and never takes the place of one that was lost.
 *
 * <p>A bootstrap has two steps, so that a founder with an empty directory is either new or has lost
 * its disk, and everyone can tell which: first every founder writes that it will take part; only
 * when all have, the first of them starts. From then on whoever comes with an empty directory is
 * refused.
 */
public final class FirstStart {
  private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
  private static final long POLL_MILLIS = 100;
  private static final int JOIN_TRIES = 10;

  /** What the operator said. */
  public enum Wish {
    /** Nothing: the directory must hold this node's data. */
    RESUME,
    /** Form a new cluster with the peers. No-op for a node that has data. */
    BOOTSTRAP,
    /** Be added to a cluster that exists. No-op for a node that has data. */
    JOIN
  }

  /**
   * @param peerIds the other nodes this one is configured with; at a bootstrap the other founders
   */
  public record Claim(String clusterId, String nodeId, List<String> peerIds, Wish wish) {}

  private final DataDirectory data;
  private final Claim claim;
  private final PeerIdentity peers;

  public FirstStart(DataDirectory data, Claim claim, PeerIdentity peers) {
    this.data = data;
    this.claim = claim;
    this.peers = peers;
  }

  /**
   * Returns when the node may start its log. At a bootstrap it waits for the other founders, at
   * most {@code patience}; meanwhile this node must answer for its own identity.
   */
  public Identity admit(Duration patience) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    Identity identity =
        data.identity().isPresent() ? resume(data.identity().get()) : begin(deadline);
    if (identity.phase() == Identity.Phase.PREPARED) {
      List<PeerIdentity.Answer> others =
          awaitFounders(deadline, answer -> !answer.clusterId().isEmpty());
      for (PeerIdentity.Answer other : others) {
        SeedMark.requireSame(identity.mark(), other);
      }
      identity = identity.at(Identity.Phase.FORMED).marked(agreed(identity.mark(), others));
      data.write(identity);
    }
    return identity;
  }

  /**
   * All founders come to the same: who is further than this node has the cluster's mark already,
   * and else the lowest proposal wins. One of an older build proposes none, which is the lowest.
   */
  private static String agreed(String own, List<PeerIdentity.Answer> others) {
    return others.stream()
        .filter(PeerIdentity.Answer::bootstrapped)
        .map(PeerIdentity.Answer::mark)
        .findFirst()
        .orElseGet(
            () ->
                Stream.concat(Stream.of(own), others.stream().map(PeerIdentity.Answer::mark))
                    .min(Comparator.naturalOrder())
                    .orElseThrow());
  }

  private Identity resume(Identity identity) throws IOException {
    if (!identity.clusterId().equals(claim.clusterId())
        || !identity.nodeId().equals(claim.nodeId())) {
      throw new DataDirectoryException(
          data
              + " belongs to node "
              + identity.nodeId()
              + " of cluster "
              + identity.clusterId()
              + ", but this is node "
              + claim.nodeId()
              + " of cluster "
              + claim.clusterId()
              + ": check --node-id and --cluster-name, or give this node its own directory");
    }
    if (!identity.bootstrapped()) {
      // A backup may have been restored here after a first start that failed.
      Identity seeded =
          new SeedMark(data.snapshots()).read().map(identity::marked).orElse(identity);
      if (!seeded.equals(identity)) {
        throw new DataDirectoryException(
            "a backup was restored into "
                + data
                + " after a node had already been started there: delete its file 'identity' and"
                + " start the node again");
      }
    }
    if (identity.phase() == Identity.Phase.STARTED && !data.holdsLog()) {
      throw new DataDirectoryException(
          "the Raft log of node " + claim.nodeId() + " in " + data + " is missing. " + lostDisk());
    }
    return identity;
  }

  private Identity begin(long deadline) throws IOException, InterruptedException {
    if (data.movingIdentity().isPresent()) {
      throw new DataDirectoryException(
          "a rescue of " + data + " was interrupted: run 'caxton rescue' again with --yes");
    }
    Optional<String> seed = new SeedMark(data.snapshots()).read();
    if (seed.isPresent() && !data.holdsLog()) {
      if (claim.wish() != Wish.BOOTSTRAP) {
        throw new DataDirectoryException(
            data + " holds a restored backup: start all nodes of the new cluster with --bootstrap");
      }
      return prepare(deadline, seed.get());
    }
    if (data.holdsData()) {
      throw new DataDirectoryException(
          data
              + " holds data but no identity file, so the node that owns it is unknown. "
              + "Restore the file 'identity', or empty the directory. "
              + lostDisk());
    }
    return switch (claim.wish()) {
      case RESUME ->
          throw new DataDirectoryException(
              "the data directory "
                  + data
                  + " is empty. To form a new cluster, start all its nodes with --bootstrap. To "
                  + "add this node to an existing cluster, start it with --join. "
                  + lostDisk());
      case BOOTSTRAP -> prepare(deadline, Identity.newMark());
      case JOIN -> join();
    };
  }

  /**
   * Hears every other founder first. One that does not answer may know a cluster in which this node
   * has voted, before its disk was lost: after a power cut the node with the new, empty disk may
   * well be the first one up.
   */
  private Identity prepare(long deadline, String mark) throws IOException, InterruptedException {
    awaitFounders(deadline, answer -> true);
    Identity identity =
        new Identity(
            claim.clusterId(),
            claim.nodeId(),
            true,
            Identity.Phase.PREPARED,
            FeatureLevel.NEWEST,
            mark);
    data.write(identity);
    return identity;
  }

  private void requireNotBootstrapped(String peer, PeerIdentity.Answer answer) throws IOException {
    if (answer.bootstrapped()) {
      throw new DataDirectoryException(
          "cannot bootstrap: node "
              + peer
              + " reports that the cluster "
              + claim.clusterId()
              + " already exists. "
              + lostDisk());
    }
  }

  /** Nodes that count different founders would form clusters of which none works. */
  private void requireSameFounders(String peer, PeerIdentity.Answer answer) throws IOException {
    TreeSet<String> own = new TreeSet<>(claim.peerIds());
    own.add(claim.nodeId());
    if (!answer.founders().isEmpty() && !answer.founders().equals(own)) {
      throw new DataDirectoryException(
          "node "
              + peer
              + " is bootstrapping with the members "
              + String.join(", ", new TreeSet<>(answer.founders()))
              + ", but this node with "
              + String.join(", ", own)
              + ": give all nodes the same --peers");
    }
  }

  private Identity join() throws IOException {
    Map<String, PeerIdentity.Answer> answers = new HashMap<>();
    Optional<String> mark = Optional.empty();
    for (String peer : claim.peerIds()) {
      Optional<PeerIdentity.Answer> answer = askPatiently(peer);
      if (answer.isPresent()) {
        requireSameCluster(peer, answer.get());
        if (answer.get().members().contains(claim.nodeId())) {
          throw new DataDirectoryException(
              "node "
                  + claim.nodeId()
                  + " is already a member of the cluster, but its data directory is empty. "
                  + lostDisk());
        }
        if (answer.get().bootstrapped()) {
          requireOneCluster(peer, mark.orElse(answer.get().mark()), answer.get());
          mark = Optional.of(answer.get().mark());
          answers.put(peer, answer.get());
        }
      }
    }
    if (mark.isEmpty() || !new JoinQuorum(claim.peerIds().size(), answers, peers).isReached()) {
      throw new DataDirectoryException(
          "cannot join: "
              + answers.size()
              + " of the nodes "
              + String.join(", ", claim.peerIds())
              + " responded for the cluster "
              + claim.clusterId()
              + ". Either a majority of them must respond as members, or all members must respond."
              + " Start the stopped members, and list the cluster's members in --peers");
    }
    Identity identity =
        new Identity(claim.clusterId(), claim.nodeId(), false, Identity.Phase.FORMED)
            .marked(mark.get());
    data.write(identity);
    return identity;
  }

  private void requireOneCluster(String peer, String mark, PeerIdentity.Answer answer)
      throws IOException {
    if (!answer.mark().equals(mark)) {
      throw new DataDirectoryException(
          "node "
              + peer
              + " and the nodes listed before it in peers belong to different clusters that "
              + "are both named "
              + claim.clusterId()
              + ": check the peers' addresses");
    }
  }

  /** On a busy machine the first calls of a process are too late to be answered in time. */
  private Optional<PeerIdentity.Answer> askPatiently(String peer) {
    return Stream.generate(() -> peers.ask(peer))
        .limit(JOIN_TRIES)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private List<PeerIdentity.Answer> awaitFounders(
      long deadline, Predicate<PeerIdentity.Answer> wanted)
      throws IOException, InterruptedException {
    TreeSet<String> missing = new TreeSet<>(claim.peerIds());
    List<PeerIdentity.Answer> answers = new ArrayList<>();
    boolean said = false;
    while (true) {
      for (String peer : List.copyOf(missing)) {
        Optional<PeerIdentity.Answer> answer = peers.ask(peer);
        if (answer.isPresent()) {
          requireSameCluster(peer, answer.get());
          if (data.identity().isEmpty()) {
            requireNotBootstrapped(peer, answer.get());
            requireSameFounders(peer, answer.get());
          }
          if (wanted.test(answer.get())) {
            missing.remove(peer);
            answers.add(answer.get());
          }
        }
      }
      if (missing.isEmpty()) {
        return answers;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new DataDirectoryException(
            "bootstrapping needs all initial members, but these did not respond: "
                + String.join(", ", missing)
                + ". Start them with --bootstrap too");
      }
      if (!said) {
        LOG.info("bootstrapping: waiting for {}", missing);
        said = true;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void requireSameCluster(String peer, PeerIdentity.Answer answer) throws IOException {
    if (!answer.nodeId().equals(peer)) {
      throw new DataDirectoryException(
          "the address given for node "
              + peer
              + " belongs to node "
              + answer.nodeId()
              + ": check the peers' addresses");
    }
    if (!answer.clusterId().isEmpty() && !answer.clusterId().equals(claim.clusterId())) {
      throw new DataDirectoryException(
          "node "
              + peer
              + " belongs to the cluster "
              + answer.clusterId()
              + ", not to "
              + claim.clusterId()
              + ": check --cluster-name and the peers' addresses");
    }
  }

  private static String lostDisk() {
    return "A node that lost its disk must not rejoin under its old id: remove it from "
        + "the cluster, and start it with an empty directory, a new node id and --join";
  }
}
