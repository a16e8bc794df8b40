package io.caxton.server.scrub;

import com.google.protobuf.ByteString;
import io.caxton.server.error.Timer;
import io.caxton.server.peer.PeerViews;
import io.caxton.server.propose.Proposer;
import io.caxton.state.frame.Priority;
import io.caxton.v1.Command;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NoOp;
import io.caxton.v1.NodeRole;
import io.caxton.v1.NodeScrub.Stage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, appends the log entries that members need to finish a scrub in an idle cluster:
 * each snapshot needs a new entry, and Ratis deletes a segment only after it has become full.
 */
public final class ScrubEntries implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScrubEntries.class);
  private static final long LOOK_MILLIS = 500;

  /** A member that was clean can be replaced, or can install an older snapshot. */
  private static final int LOOKS_SKIPPED_WHILE_CLEAN = 20;

  /** Four of these fill a segment. */
  private static final int PADDING_BYTES = 1 << 20;

  private final LocalScrub local;
  private final Supplier<GetNodeResponse> self;
  private final PeerViews peers;
  private final Proposer proposer;
  private final ScheduledExecutorService timer = new Timer("caxton-scrub-entries");

  // Used only by the timer's thread.
  private int skips;
  private long paddedIndex;

  public ScrubEntries(
      LocalScrub local, Supplier<GetNodeResponse> self, PeerViews peers, Proposer proposer) {
    this.local = local;
    this.self = self;
    this.peers = peers;
    this.proposer = proposer;
  }

  public void start() {
    timer.scheduleWithFixedDelay(this::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    if (local.progress().isEmpty()
        || (local.progress().get().getStage() == Stage.STAGE_CLEAN && skips-- > 0)) {
      return;
    }
    try {
      List<Stage> stages = stagesIfLeading();
      skips = stages.stream().allMatch(Stage.STAGE_CLEAN::equals) ? LOOKS_SKIPPED_WHILE_CLEAN : 0;
      if (stages.contains(Stage.STAGE_CLOSING_LOG)) {
        append(PADDING_BYTES);
        paddedIndex = self.get().getAppliedIndex();
      } else if (stages.contains(Stage.STAGE_REWRITING) || stages.contains(Stage.STAGE_DELETING)) {
        append(0);
      }
    } catch (ExecutionException | RuntimeException e) {
      LOG.debug("an entry for a scrub was not appended, will retry: {}", e.toString());
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }

  private List<Stage> stagesIfLeading() {
    GetNodeResponse own = self.get();
    if (own.getRole() != NodeRole.NODE_ROLE_LEADER) {
      return List.of();
    }
    return own.getMembersList().stream()
        .map(
            member ->
                member.getNodeId().equals(own.getNodeId()) ? Optional.of(own) : peers.of(member))
        .map(
            view ->
                view.filter(node -> canUseEntries(node, own))
                    .map(node -> node.getScrub().getStage())
                    .orElse(Stage.STAGE_UNREACHABLE))
        .toList();
  }

  /** More entries do not help a member that is blocked, or has yet to apply the last padding. */
  private boolean canUseEntries(GetNodeResponse node, GetNodeResponse leader) {
    return node.getReady()
        && node.getScrub().getObstacle().isEmpty()
        && node.getAppliedIndex() >= Math.min(paddedIndex, leader.getAppliedIndex());
  }

  private void append(int bytes) throws ExecutionException, InterruptedException {
    NoOp.Builder entry = NoOp.newBuilder().setPadding(ByteString.copyFrom(new byte[bytes]));
    proposer.propose(Command.newBuilder().setNoOp(entry).build(), Priority.ORDINARY).get();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
