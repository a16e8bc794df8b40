package io.caxton.server.verify;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.engine.TakenDigests;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ConfirmDigest;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.TakeDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader only: compares the states of all members at one position, again and again. What a majority
 * of the voters has goes into the log, and who has something else, this node included, takes itself
 * out. Without a majority nobody can tell who is right: that is an alarm and nothing more.
 */
public final class ReplicaCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCheck.class);

  private static final Command TAKE =
      Command.newBuilder().setTakeDigest(TakeDigest.getDefaultInstance()).build();

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long QUIET_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** Fewer than this since the last time: the cluster is quiet. */
  private static final long COMMANDS_MIN = 50;

  /** A digest of a large state takes long: it gets one part in so many of a processor. */
  private static final long COST_SHARE = 30;

  private static final long OWN_TIMEOUT_SECONDS = 60;

  /** A member's digest; empty if it did not answer. */
  public record Answer(NodeAddress member, OptionalLong digest) {
    @Override
    public String toString() {
      return member.getNodeId()
          + " "
          + (digest.isPresent() ? Long.toHexString(digest.getAsLong()) : "did not respond");
    }
  }

  /** What the members have at a position, and what most voters have, if there is that. */
  public record Outcome(long position, List<Answer> answers, OptionalLong agreed) {}

  private final String selfId;
  private final Supplier<ConsensusStatus> status;
  private final LongSupplier position;
  private final TakenDigests own;
  private final MemberDigests others;
  private final Function<Command, CompletableFuture<Result>> propose;
  private final Executor blocking;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile boolean undecided;
  private volatile long endedNanos = System.nanoTime();
  private volatile long endedPosition;

  /**
   * @param position applied here, now
   * @param blocking may wait for the other nodes
   */
  public ReplicaCheck(
      String selfId,
      Supplier<ConsensusStatus> status,
      LongSupplier position,
      TakenDigests own,
      MemberDigests others,
      Function<Command, CompletableFuture<Result>> propose,
      Executor blocking) {
    this.selfId = selfId;
    this.status = status;
    this.position = position;
    this.own = own;
    this.others = others;
    this.propose = propose;
    this.blocking = blocking;
  }

  /** Call it every second or so while leading: begins a comparison when one is due. */
  public void look(boolean degraded) {
    if (isDue(degraded) && running.compareAndSet(false, true)) {
      run()
          .whenComplete(
              (outcome, failure) -> {
                if (failure != null) {
                  LOG.debug(
                      "could not compare the replicas' state digests: {}", failure.toString());
                }
                endedPosition = position.getAsLong();
                endedNanos = System.nanoTime();
                running.set(false);
              });
    }
  }

  private boolean isDue(boolean degraded) {
    long commands = position.getAsLong() - endedPosition;
    long quiet = System.nanoTime() - endedNanos;
    // All nodes read their whole state at once: critical calls would wait for the processors.
    long pause = (degraded || commands < COMMANDS_MIN) ? QUIET_PAUSE_NANOS : PAUSE_NANOS;
    return commands > 0
        && quiet > Math.max(pause, COST_SHARE * own.costNanos())
        && status.get().members().size() > 1;
  }

  /** Compares now. */
  public CompletableFuture<Outcome> run() {
    return propose.apply(TAKE).thenCompose(taken -> compareAt(taken.position()));
  }

  /** True if the last comparison found no majority that agrees, though enough members answered. */
  public boolean undecided() {
    return undecided;
  }

  private CompletableFuture<Outcome> compareAt(long taken) {
    Poll poll = new Poll(taken, status.get().members());
    List<CompletableFuture<Void>> asked = new ArrayList<>();
    for (NodeAddress member : poll.members) {
      asked.add(
          CompletableFuture.supplyAsync(() -> ask(member, taken), blocking)
              .thenAccept(poll::count));
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(all -> judge(poll.outcome()));
  }

  private Answer ask(NodeAddress member, long taken) {
    if (!member.getNodeId().equals(selfId)) {
      return new Answer(member, others.of(member, taken));
    }
    try {
      long digest = own.at(taken).copy().orTimeout(OWN_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
      return new Answer(member, OptionalLong.of(digest));
    } catch (RuntimeException e) {
      return new Answer(member, OptionalLong.empty());
    }
  }

  private Outcome judge(Outcome outcome) {
    long different =
        outcome.answers().stream().flatMapToLong(a -> a.digest().stream()).distinct().count();
    undecided = outcome.agreed().isEmpty() && different > 1;
    if (undecided) {
      LOG.error(
          "the replicas differ at position {}, and no majority agrees: {}",
          outcome.position(),
          outcome.answers().stream().map(Answer::toString).toList());
    }
    return outcome;
  }

  /** The answers to one question; the first majority is made known at once. */
  private final class Poll {
    private final long position;
    private final List<NodeAddress> members;
    private final long voters;
    private final List<Answer> answers = new ArrayList<>();
    private final Map<Long, Integer> votes = new HashMap<>();
    private OptionalLong agreed = OptionalLong.empty();

    Poll(long position, List<NodeAddress> members) {
      this.position = position;
      this.members = members;
      this.voters = members.stream().filter(member -> !member.getListener()).count();
    }

    void count(Answer answer) {
      if (isDecidedBy(answer)) {
        ConfirmDigest digest =
            ConfirmDigest.newBuilder()
                .setPosition(position)
                .setDigest(answer.digest().getAsLong())
                .build();
        propose
            .apply(Command.newBuilder().setConfirmDigest(digest).build())
            .exceptionally(
                notNow -> {
                  LOG.debug("could not commit the majority's state digest: {}", notNow.toString());
                  return null;
                });
      }
    }

    private synchronized boolean isDecidedBy(Answer answer) {
      answers.add(answer);
      if (answer.digest().isEmpty() || answer.member().getListener()) {
        return false;
      }
      int same = votes.merge(answer.digest().getAsLong(), 1, Integer::sum);
      if (agreed.isPresent() || same * 2L <= voters) {
        return false;
      }
      agreed = answer.digest();
      return true;
    }

    synchronized Outcome outcome() {
      return new Outcome(position, List.copyOf(answers), agreed);
    }
  }
}
