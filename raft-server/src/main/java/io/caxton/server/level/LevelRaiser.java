package io.caxton.server.level;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.error.Fatal;
import io.caxton.server.error.RefusedException;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.RaiseFeatureLevel;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader only: raises the cluster's feature level, never above what every member knows. By itself
 * it does so some time after the last node was upgraded; until then the way back to the old build
 * is open.
 */
public final class LevelRaiser {
  private static final Logger LOG = LoggerFactory.getLogger(LevelRaiser.class);

  /**
   * When the level rises by itself.
   *
   * @param afterMillis since all members know the next one; 0: never
   * @param foundedAt what the cluster was founded for: up to there nothing is to be waited for
   */
  public record Policy(long afterMillis, IntSupplier foundedAt) {}

  private final String selfId;
  private final IntSupplier level;
  private final Supplier<ConsensusStatus> status;
  private final MemberLevels members;
  private final Function<Command, CompletableFuture<Result>> propose;
  private final Policy policy;
  private final Executor blocking;
  private final LongSupplier nanoTime;
  private final AtomicBoolean looking = new AtomicBoolean();

  /** Since when all members know more than the state is at; 0 while they do not. */
  private volatile long knownSinceNanos;

  /**
   * @param level of the replicated state, now
   * @param blocking may wait for the other nodes
   */
  public LevelRaiser(
      String selfId,
      IntSupplier level,
      Supplier<ConsensusStatus> status,
      MemberLevels members,
      Function<Command, CompletableFuture<Result>> propose,
      Policy policy,
      Executor blocking,
      LongSupplier nanoTime) {
    this.selfId = selfId;
    this.level = level;
    this.status = status;
    this.members = members;
    this.propose = propose;
    this.policy = policy;
    this.blocking = blocking;
    this.nanoTime = nanoTime;
  }

  /** What the cluster was founded for: up to there its level rises without being asked. */
  public int foundedAt() {
    return policy.foundedAt().getAsInt();
  }

  /** Call it every second or so. */
  public void look(boolean leading) {
    if (!leading) {
      knownSinceNanos = 0;
    } else if (level.getAsInt() < FeatureLevel.NEWEST && looking.compareAndSet(false, true)) {
      blocking.execute(this::lookAtMembers);
    }
  }

  private void lookAtMembers() {
    try {
      int common = common();
      if (common <= level.getAsInt()) {
        knownSinceNanos = 0;
      } else if (isDue(common)) {
        raiseTo(common).join();
      }
    } catch (RefusedException notNow) {
      knownSinceNanos = 0;
    } catch (CompletionException e) {
      Fatal.raise(e);
      LOG.warn("the feature level was not raised, will try again: {}", e.getCause().toString());
    } finally {
      looking.set(false);
    }
  }

  private boolean isDue(int common) {
    if (common <= foundedAt()) {
      return true;
    }
    long now = nanoTime.getAsLong();
    if (knownSinceNanos == 0) {
      knownSinceNanos = now;
      LOG.info(
          "every member supports feature level {}; the cluster stays at level {} until "
              + "it is raised automatically or with 'caxton cluster raise-level'",
          common,
          level.getAsInt());
    }
    return policy.afterMillis() > 0
        && now - knownSinceNanos >= TimeUnit.MILLISECONDS.toNanos(policy.afterMillis());
  }

  /**
   * As an operator asks for it; completes with the level that holds then.
   *
   * @param wanted 0: the highest that every member knows
   */
  public CompletableFuture<Integer> raise(int wanted) {
    if (wanted > FeatureLevel.NEWEST) {
      throw RefusedException.invalid(
          "level",
          wanted
              + " is above "
              + FeatureLevel.NEWEST
              + ", the highest feature level that this build supports");
    }
    if (wanted != 0 && wanted <= level.getAsInt()) {
      return CompletableFuture.completedFuture(level.getAsInt());
    }
    return CompletableFuture.supplyAsync(() -> wanted == 0 ? common() : required(wanted), blocking)
        .thenCompose(this::raiseTo);
  }

  private CompletableFuture<Integer> raiseTo(int to) {
    if (to <= level.getAsInt()) {
      return CompletableFuture.completedFuture(level.getAsInt());
    }
    LOG.info("raising the feature level from {} to {}", level.getAsInt(), to);
    return propose
        .apply(
            Command.newBuilder()
                .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(to))
                .build())
        .thenApply(result -> result.reply().getRaiseFeatureLevel().getLevel());
  }

  /** Throws if a node that is to be added answers, and does not know the cluster's level. */
  public void requireKnown(NodeAddress added) {
    int known = members.newestOf(added).orElse(FeatureLevel.NEWEST);
    if (known < level.getAsInt()) {
      throw tooOld(added, known, level.getAsInt());
    }
  }

  private int required(int wanted) {
    for (NodeAddress member : status.get().members()) {
      int known = newestOf(member);
      if (known < wanted) {
        throw tooOld(member, known, wanted);
      }
    }
    return wanted;
  }

  private static RefusedException tooOld(NodeAddress node, int known, int wanted) {
    return RefusedException.memberTooOld(
        node.getNodeId(),
        "node " + node.getNodeId() + " supports only feature level " + known + ", not " + wanted);
  }

  /** The highest level that every member knows; each must answer. */
  private int common() {
    int common = FeatureLevel.NEWEST;
    if (status.get().members().isEmpty()) {
      throw RefusedException.retryLater(
          ErrorReason.NOT_READY, "this node has not loaded the cluster membership yet", 50);
    }
    for (NodeAddress member : status.get().members()) {
      common = Math.min(common, newestOf(member));
    }
    return common;
  }

  private int newestOf(NodeAddress member) {
    if (member.getNodeId().equals(selfId)) {
      return FeatureLevel.NEWEST;
    }
    OptionalInt newest = members.newestOf(member);
    return newest.orElseThrow(
        () ->
            RefusedException.memberTooOld(
                member.getNodeId(),
                "node "
                    + member.getNodeId()
                    + " does not respond, so the feature levels that it supports are unknown"));
  }
}
