package io.caxton.server.apart;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.StateMemory;
import io.caxton.server.error.RefusedException;
import io.caxton.server.error.StartException;
import io.caxton.server.peer.PeerKept;
import io.caxton.server.storage.FreeSpace;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Refusals;
import io.caxton.state.value.ValueView;
import io.caxton.state.view.State;
import io.caxton.text.ApartText;
import io.caxton.v1.Apartness;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.KeptApart;
import io.caxton.v1.KeptCall;
import io.caxton.v1.MergeApart;
import io.caxton.v1.Refusal;
import io.caxton.v1.VersionVector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node without a majority: what it says of that, what it takes meanwhile, and its healing. */
public final class Apart implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Apart.class);

  /**
   * What it needs of the node.
   *
   * @param level that the cluster has reached, as far as the data directory knows
   * @param snapshot begins to make the state durable
   * @param afterMillis the bounds, as in the settings
   */
  public record Node(
      String id,
      Path file,
      Supplier<ConsensusStatus> status,
      Supplier<State> state,
      IntSupplier level,
      Runnable snapshot,
      PeerKept peers,
      FreeSpace disk,
      StateMemory memory,
      Executor blocking,
      LongSupplier wallClock,
      BooleanSupplier closing,
      long afterMillis,
      long bytesMax,
      long millisMax,
      long objectiveMillis) {}

  private final Node node;
  private final Split split;
  private final KeptLog log;
  private final Keeper keeper;
  private final Copies copies;
  private final Healer healer;
  private final AtomicBoolean saved = new AtomicBoolean();

  public Apart(Node node) {
    this.node = node;
    try {
      log = new KeptLog(node.file());
    } catch (IOException e) {
      throw new StartException(
          e.getMessage()
              + ". This file holds writes that the node buffered during a network partition. "
              + "Any other nodes on the same side of the partition have copies. Move the file"
              + " away to start without it",
          e);
    }
    split = new Split(node.afterMillis(), System::nanoTime, node.wallClock());
    keeper = new Keeper(node, log);
    copies = new Copies(node, log, split);
    healer = new Healer(node, log, split);
  }

  /** Often, from one thread. */
  public void look(ConsensusStatus status) {
    if (node.level().getAsInt() < FeatureLevel.APART) {
      return;
    }
    boolean was = split.isApart();
    if (split.look(status)) {
      healer.look();
    } else if (split.isApart()) {
      copies.look(status);
    }
    if (split.isApart() && !was) {
      LOG.info(
          "no majority has been reachable for {} ms: this node now considers itself "
              + "partitioned",
          split.afterMillis());
      saved.set(false);
      State state = node.state().get();
      if (state.fleets().stream()
          .anyMatch(fleet -> !state.fleet(fleet).rows(FleetTable.VALUES).isEmpty())) {
        save();
      }
    } else if (was && !split.isApart()) {
      LOG.info(
          "the network partition has ended; this node has {} bytes of buffered writes "
              + "to merge",
          log.bytes());
      keeper.forgetView();
    }
  }

  /**
   * A node that starts without a majority has the state of its snapshot: the log does not say what
   * is committed.
   */
  private void save() {
    if (saved.compareAndSet(false, true)) {
      node.blocking().execute(node.snapshot());
    }
  }

  public boolean isApart() {
    return split.isApart();
  }

  public long keptBytes() {
    return log.bytes();
  }

  /** Empty while the node reaches a majority. */
  public Optional<Apartness> now() {
    long since = split.sinceWallMillis();
    return since == 0 ? Optional.empty() : Optional.of(describe(since));
  }

  private Apartness describe(long since) {
    long earlier = log.sinceWallMillis();
    return Apartness.newBuilder()
        .setSinceWallMillis(earlier == 0 ? since : Math.min(since, earlier))
        .addAllNodeIds(copies.part())
        .setPosition(node.state().get().position())
        .setKeptBytes(log.bytes())
        .build();
  }

  /** Throws NOT_LEADER, naming the split, if the node is apart. */
  public void refuseIfApart() {
    Optional<Apartness> part = now();
    if (part.isPresent()) {
      throw RefusedException.notLeaderApart(
          ApartText.of(part.get()), part.get().getSinceWallMillis());
    }
  }

  /** Of a call that is well formed, at a node that is apart. */
  public CompletableFuture<KeptApart> keep(KeptCall call, Apartness part) {
    if (node.wallClock().getAsLong() - part.getSinceWallMillis() > node.millisMax()) {
      throw RefusedException.of(full("apart-millis-max", node.millisMax()));
    }
    requireDisk();
    save();
    return keeper
        .keep(call, part.getSinceWallMillis())
        .thenCompose(
            version ->
                copies
                    .of(version.getDotsList().getLast())
                    .thenApply(
                        nodes ->
                            KeptApart.newBuilder()
                                .setPart(describe(part.getSinceWallMillis()))
                                .setNodes(nodes)
                                .setVersion(version)
                                .build()));
  }

  static Refusal full(String setting, long bound) {
    return Refusals.limit(setting, bound).toBuilder()
        .setMessage(
            "this node is partitioned from the majority and has reached its limit for "
                + "buffering writes ("
                + setting
                + " is "
                + bound
                + "). Writes that it already accepted are kept. Retry when the partition heals")
        .build();
  }

  private void requireDisk() {
    if (node.disk().isLow()) {
      throw RefusedException.retryLater(ErrorReason.DISK_LOW, node.disk().describe(), 5_000);
    }
  }

  /** With all that is kept here. */
  public CompletableFuture<Optional<ValueView.Whole>> get(String fleet, String name) {
    return keeper.get(fleet, name);
  }

  /** Keeps what another node has kept; waits for the disk. Gives what is here of its origins. */
  public VersionVector copy(MergeApart batch) throws IOException {
    if (batch.getCallsCount() == 0) {
      return VersionVector.getDefaultInstance();
    }
    requireDisk();
    if (isApart()) {
      save();
    }
    return log.copy(
        batch.getCallsList(),
        node.state().get().header().getMerged(),
        batch.getReport().getBeganWallMillis());
  }

  public Merger merger(Merger.Log proposals) {
    return new Merger(proposals, node);
  }

  @Override
  public void close() {
    keeper.close();
    try {
      log.close();
    } catch (IOException e) {
      LOG.warn("cannot close {}: {}", node.file(), e.toString());
    }
  }
}
