package io.caxton.server.consensus;

import io.caxton.v1.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The replicated log, seen from the node. Every method may be called from any thread, and but for
 * {@link #start}, {@link #checkFiles} and {@link #close} returns at once. Futures complete on
 * threads of the log: what depends on them must be tiny or go elsewhere.
 */
public interface Consensus extends AutoCloseable {
  /** Joins the cluster; returns when the node takes part. Throws if its storage is in doubt. */
  void start();

  /**
   * Appends one record. The future completes when the record is committed and applied on this node;
   * it fails with {@link NotAppendedException} if the record surely will never commit, and with
   * {@link OutcomeUnknownException} otherwise. It completes on the apply thread: dependents must be
   * tiny or go elsewhere. Does not block for the log.
   */
  CompletableFuture<Void> propose(Proposal proposal);

  /** What this node knows now. Before the start: nothing, no voter. */
  ConsensusStatus status();

  /**
   * The status of a few milliseconds ago at most, for what every write looks at: to refuse early
   * what the log would refuse. Nothing may be proven with it.
   */
  ConsensusStatus recentStatus();

  /** On the leader: the other members by their ids. */
  default Map<String, Follower> followers() {
    return Map.of();
  }

  /** For a drill: takes nothing from these members for so long. */
  default void cutOff(Set<String> nodeIds, long millis) {}

  /** Gives up leadership at once, for example because the quorum is gone. No-op on a follower. */
  void stepDown();

  /**
   * Somebody waits here for a commit: for a while a follower asks to hear of commits at once. Does
   * not wait.
   */
  default void hurry() {}

  /** Hands leadership to the given node, or to any other; completes with the new leader's id. */
  CompletableFuture<String> transferLeadership(Optional<String> nodeId);

  /**
   * On the leader: adds a node that gets the log and has no vote. Like {@link #promote} and {@link
   * #remove}, this is done when the new membership is committed, which the node itself may hear of
   * later. Fails with {@link IllegalStateException} if nothing was changed: another change is under
   * way, or, for one that is repeated, the node is a member already. Fails with {@link
   * OutcomeUnknownException} if it may still happen: look at the status before you repeat it.
   */
  CompletableFuture<Void> addListener(NodeAddress node);

  /** Gives a listener a vote; refused while it lacks much of the log, or if it is none. */
  CompletableFuture<Void> promote(String nodeId);

  /** Takes a member out, whatever its role; refused if it is none, or the last voter. */
  CompletableFuture<Void> remove(String nodeId);

  /**
   * This member, or this node itself, answers at these addresses: the status names them from now
   * on, and the log's traffic goes there. No-op before the start.
   */
  void reached(NodeAddress member);

  /**
   * On the leader: writes into the log where the members are, if that is not what it says. One step
   * of it; call it again and again.
   */
  CompletableFuture<Void> recordAddresses();

  /** What remains to be done before some entries are in no file of the log. */
  enum Purge {
    NEEDS_FULL_SEGMENT,
    NEEDS_SNAPSHOTS,
    DONE
  }

  /**
   * Stops keeping the entries up to this index for lagging members. Snapshots still decide when
   * they are deleted. Waits for the disk; call it until it is done.
   */
  default Purge purgeThrough(long index) throws IOException {
    return Purge.DONE;
  }

  /** Asks for a snapshot now; completes with its position when it is durable. */
  CompletableFuture<LogPosition> takeSnapshot();

  /**
   * Reads every file of the log and checks each byte; tells of each file what is wrong with it, if
   * anything is. Takes as long as the disk does, and nothing waits for it.
   */
  void checkFiles(BiConsumer<Path, Optional<String>> told) throws IOException;

  /**
   * Says that {@link Replicated#newestSnapshot} has a newer answer: the log may be purged up to the
   * snapshot before it, and a follower that lags is offered it. Returns at once; any thread.
   */
  void snapshotReady();

  /**
   * Numbers of the log for the node's metrics, by name; each is cheap to ask for at any time. None
   * before the start.
   */
  Map<String, LongSupplier> gauges();

  /** Leaves the cluster's traffic in order; what was acknowledged is on disk. */
  @Override
  void close();
}
