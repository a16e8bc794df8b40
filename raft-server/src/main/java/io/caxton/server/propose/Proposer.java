package io.caxton.server.propose;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.NotAppendedException;
import io.caxton.server.error.Fatal;
import io.caxton.server.error.RefusedException;
import io.caxton.state.Batches;
import io.caxton.state.Commands;
import io.caxton.state.frame.Priority;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Record;
import io.caxton.v1.Reply;
import io.caxton.v1.RunItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Gathers commands into log records. A command is proposed on its caller's thread, unless too many
 * records are in flight or {@link GroupCommit} expects further commands. A Raft entry costs the
 * same with 1 or 1 000 commands in it, so this is where throughput comes from. Thread-safe.
 */
public final class Proposer {
  /** The format of the records this code writes. */
  public static final int RECORD_VERSION = 1;

  private static final int RECORD_OVERHEAD_BYTES = 64;
  private static final int COMMAND_OVERHEAD_BYTES = 8;
  private static final int COMMANDS_MAX = 4_096;
  private static final long RETRY_DELAY_MILLIS = 50;

  /** The bounds of a proposer; see the settings of the same names. */
  public record Bounds(
      int recordsInFlightMax, long recordBytesMax, long pendingBytesMax, long writeTimeoutMillis) {}

  private final Consensus consensus;
  private final LeaderClock clock;
  private final Bounds bounds;
  private final Executor replies;
  private final ObjLongConsumer<Runnable> timer;
  private final Consumer<Effect> effects;
  private final LongSupplier nanoTime;
  private final Meter commandsMeter;
  private final Histogram commandsPerRecord;
  private final Meter unknownOutcomes;

  // Guarded by this.
  private final ArrayDeque<PendingCommand> waiting = new ArrayDeque<>();
  private final Set<Batch> inFlight = new LinkedHashSet<>();
  private long pendingBytes;
  private boolean open;
  private long term;
  private int gathering;
  private final GroupCommit groupCommit = new GroupCommit();
  private long waitingWeight;
  private boolean timerSet;
  private long timerNanos;

  private volatile long proposedTick;
  private volatile Runnable afterRecord = () -> {};

  public Proposer(
      Consensus consensus,
      LeaderClock clock,
      Bounds bounds,
      Executor replies,
      ObjLongConsumer<Runnable> timer,
      Consumer<Effect> effects,
      LongSupplier nanoTime,
      MetricRegistry metrics) {
    this.consensus = consensus;
    this.clock = clock;
    this.bounds = bounds;
    this.replies = replies;
    this.timer = timer;
    this.effects = effects;
    this.nanoTime = nanoTime;
    this.commandsMeter = metrics.meter("caxton_commands_proposed");
    this.commandsPerRecord = metrics.histogram("caxton_commands_per_record");
    this.unknownOutcomes = metrics.meter("caxton_unknown_outcomes");
  }

  /** The listener runs on a reply thread after each applied record. */
  public void afterRecord(Runnable listener) {
    afterRecord = listener;
  }

  /** This node leads in this term: commands are taken from now on. The clock must run. */
  public synchronized void open(long leadershipTerm) {
    open = true;
    term = leadershipTerm;
    proposedTick = Long.MAX_VALUE;
  }

  /**
   * This node does not lead any more. What was not proposed is definitely refused; what is in
   * flight may still commit and is answered when it is applied here or its time is over.
   */
  public void close() {
    List<PendingCommand> refused;
    synchronized (this) {
      open = false;
      refused = new ArrayList<>(waiting);
      waiting.clear();
      waitingWeight = 0;
      refused.forEach(command -> pendingBytes -= command.bytes);
    }
    replies.execute(() -> refuse(refused, notLeading()));
  }

  /**
   * Takes a command. The answer completes on a reply thread: with its result once applied, or with
   * {@link RefusedException} (OVERLOADED, NOT_LEADER, NOT_READY: definite; OUTCOME_UNKNOWN).
   */
  public CompletableFuture<Result> propose(Command command, Priority priority) {
    return proposePart(command, priority)
        .thenCompose(
            result ->
                result.reply().equals(Batches.RECORD_FULL)
                    ? CompletableFuture.failedFuture(
                        RefusedException.retryLater(
                            ErrorReason.OVERLOADED,
                            "concurrent writes are processing a large amount of stored data",
                            RETRY_DELAY_MILLIS))
                    : proposeRemainder(result));
  }

  /** Some items were applied, so no later failure may tell the caller that nothing was. */
  private CompletableFuture<Result> proposeRemainder(Result earlier) {
    if (!earlier.reply().hasRemainder()) {
      return CompletableFuture.completedFuture(earlier);
    }
    Command remainder = earlier.reply().getRemainder();
    // With a session, the state machine joins the replies, and a refusal concerns the session.
    boolean joined = Commands.call(remainder).getSessionId() != 0;
    return proposePart(remainder, Priority.FINISHING)
        .handle(
            (later, failure) -> {
              if (failure == null && later.reply().equals(Batches.RECORD_FULL)) {
                return earlier;
              }
              if (failure != null || (joined && later.reply().hasRefusal())) {
                throw unknownOutcome();
              }
              Reply reply = joined ? later.reply() : Batches.join(earlier.reply(), later.reply());
              return new Result(
                  later.position(), later.replayed(), reply, List.of(), List.of(), List.of());
            })
        .thenCompose(this::proposeRemainder);
  }

  private CompletableFuture<Result> proposePart(Command command, Priority priority) {
    int bytes = command.getSerializedSize() + COMMAND_OVERHEAD_BYTES;
    PendingCommand pending = new PendingCommand(command, bytes, nanoTime.getAsLong());
    synchronized (this) {
      if (!open) {
        return CompletableFuture.failedFuture(
            RefusedException.retryLater(
                ErrorReason.NOT_READY, "this node is not accepting writes at the moment", 10));
      }
      if (startsTimer(command) && clock.wallLagMillis() > LeaderClock.SLEWED_OFFSET_MILLIS_MAX) {
        // Either the cluster was down or this node's clock is wrong. ClockKeeper finds out which.
        return CompletableFuture.failedFuture(
            RefusedException.retryLater(
                ErrorReason.NOT_READY,
                "the leader is still comparing its clock with the other nodes",
                RETRY_DELAY_MILLIS));
      }
      if (pendingBytes + bytes > bounds.pendingBytesMax() / 1_000 * priority.perMille()) {
        return CompletableFuture.failedFuture(
            RefusedException.retryLater(
                ErrorReason.OVERLOADED,
                pendingBytes
                    + " bytes of commands are queued or being replicated, which is too close to the"
                    + " limit pending-bytes-max = "
                    + bounds.pendingBytesMax(),
                RETRY_DELAY_MILLIS));
      }
      pendingBytes += bytes;
      waiting.addLast(pending);
      waitingWeight += pending.groupWeight();
      if (gathering == 0) {
        proposeWhileRoom();
      }
    }
    return pending.answer;
  }

  /**
   * What {@code proposing} proposes shares a record, if it fits. It holds up all: it must not wait.
   */
  public <T> T together(Supplier<T> proposing) {
    synchronized (this) {
      gathering++;
    }
    try {
      return proposing.get();
    } finally {
      synchronized (this) {
        gathering--;
        proposeWhileRoom();
      }
    }
  }

  /**
   * Like {@link #together}, but only if no command is waiting for its timestamp, and without
   * letting another command in between.
   */
  public synchronized boolean firstInLine(Supplier<?> proposing) {
    if (!waiting.isEmpty()) {
      return false;
    }
    together(proposing);
    return true;
  }

  /** Ends what took too long; call it regularly. */
  public void expire() {
    long now = nanoTime.getAsLong();
    long timeoutNanos = bounds.writeTimeoutMillis() * 1_000_000;
    List<PendingCommand> refused = new ArrayList<>();
    List<Batch> unknown = new ArrayList<>();
    synchronized (this) {
      while (!waiting.isEmpty() && now - waiting.peekFirst().admittedNanos > timeoutNanos) {
        PendingCommand command = waiting.removeFirst();
        waitingWeight -= command.groupWeight();
        pendingBytes -= command.bytes;
        refused.add(command);
      }
      for (Batch batch : inFlight) {
        if (now - batch.proposedNanos > timeoutNanos) {
          unknown.add(batch);
        }
      }
    }
    refuse(
        refused,
        RefusedException.retryLater(
            ErrorReason.NO_QUORUM,
            "the write was not proposed, because the Raft log made no progress within "
                + "write-timeout-millis",
            200));
    unknown.forEach(batch -> batch.fail(unknownOutcome()));
  }

  /** A record of this node with a higher tick has not been proposed yet. */
  public long proposedTick() {
    return proposedTick;
  }

  public synchronized long pendingBytes() {
    return pendingBytes;
  }

  /** Whether items and kilobytes that wait or are under way come to so many. */
  public synchronized boolean hasPending(long weight) {
    long left = weight - inFlight.stream().mapToLong(Batch::weight).sum();
    for (Iterator<PendingCommand> next = waiting.iterator(); left > 0 && next.hasNext(); ) {
      left -= next.next().weight();
    }
    return left <= 0;
  }

  /** Proposes in log order: the stamp and the append happen under this lock. */
  private void proposeWhileRoom() {
    while (open
        && !waiting.isEmpty()
        && inFlight.size() < bounds.recordsInFlightMax()
        && !awaitsMore()) {
      Batch batch = nextBatch();
      groupCommit.proposed(batch.proposedNanos);
      inFlight.add(batch);
      commandsPerRecord.update(batch.record().getCommandsCount());
      commandsMeter.mark(batch.record().getCommandsCount());
      CompletableFuture<Void> applied;
      try {
        applied = consensus.propose(batch);
      } catch (RuntimeException e) {
        applied = CompletableFuture.failedFuture(e);
      }
      applied.whenComplete(
          Fatal.guard((ok, failure) -> replies.execute(() -> finish(batch, failure))));
    }
  }

  private boolean awaitsMore() {
    long now = nanoTime.getAsLong();
    long nanos = groupCommit.waitNanos(now, waiting.getFirst().admittedNanos, waitingWeight);
    if (nanos > 0 && (!timerSet || now + nanos - timerNanos < 0)) {
      timerSet = true;
      timerNanos = now + nanos;
      timer.accept(this::timerFired, nanos);
    }
    return nanos > 0;
  }

  private synchronized void timerFired() {
    timerSet &= nanoTime.getAsLong() - timerNanos < 0;
    proposeWhileRoom();
  }

  private Batch nextBatch() {
    LeaderClock.Stamp stamp = clock.advance();
    proposedTick = stamp.tick();
    Record.Builder record =
        Record.newBuilder()
            .setVersion(RECORD_VERSION)
            .setTick(stamp.tick())
            .setWallMillis(stamp.wallMillis())
            .setCommitIndex(Math.max(0, consensus.recentStatus().commitIndex()));
    List<PendingCommand> commands = new ArrayList<>();
    long bytes = RECORD_OVERHEAD_BYTES;
    long pending = 0;
    while (!waiting.isEmpty() && commands.size() < COMMANDS_MAX) {
      PendingCommand command = waiting.peekFirst();
      if (!commands.isEmpty() && bytes + command.bytes > bounds.recordBytesMax()) {
        break;
      }
      waiting.removeFirst();
      waitingWeight -= command.groupWeight();
      bytes += command.bytes;
      pending += command.bytes;
      commands.add(command);
      record.addCommands(command.command);
      if (startsTimer(command.command)) {
        record.setWallLagMillis(clock.wallLagMillis());
      }
    }
    return new Batch(record.build(), term, commands, pending, nanoTime.getAsLong());
  }

  private static boolean startsTimer(Command command) {
    if (command.hasCreateToken()) {
      return true;
    }
    for (RunItem item : command.getAdvanceRuns().getItemsList()) {
      if (item.hasSleep() || item.getReceive().hasTimeoutMillis()) {
        return true;
      }
    }
    return false;
  }

  /** On a reply thread: room for the next record first, then the answers. */
  private void finish(Batch batch, Throwable failure) {
    synchronized (this) {
      measureLoad(batch);
      inFlight.remove(batch);
      pendingBytes -= batch.bytes;
      proposeWhileRoom();
    }
    if (failure == null && !batch.isLost()) {
      batch.answer(effects);
      afterRecord.run();
    } else if (failure instanceof NotAppendedException refused) {
      batch.fail(translate(refused));
    } else {
      unknownOutcomes.mark();
      batch.fail(unknownOutcome());
    }
  }

  private void measureLoad(Batch finished) {
    int commands = waiting.size();
    long weight = waitingWeight;
    for (Batch batch : inFlight) {
      commands += batch.record().getCommandsCount();
      weight += batch.groupWeight();
    }
    long now = nanoTime.getAsLong();
    groupCommit.finished(now, now - finished.proposedNanos, commands, weight);
  }

  private static RuntimeException translate(NotAppendedException refused) {
    return switch (refused.reason()) {
      case NOT_LEADER -> notLeading();
      case NOT_READY ->
          RefusedException.retryLater(ErrorReason.NOT_READY, refused.getMessage(), 20);
      case OVERLOADED ->
          RefusedException.retryLater(
              ErrorReason.OVERLOADED, refused.getMessage(), RETRY_DELAY_MILLIS);
      case TOO_LARGE -> RefusedException.of(ErrorReason.INVALID_ARGUMENT, refused.getMessage());
    };
  }

  private static RuntimeException notLeading() {
    return RefusedException.of(ErrorReason.NOT_LEADER, "this node is not the leader");
  }

  private static RuntimeException unknownOutcome() {
    return RefusedException.of(
        ErrorReason.OUTCOME_UNKNOWN,
        "the write was proposed but its commit was not confirmed in time, so it may "
            + "or may not have been applied; send the same request again");
  }

  private static void refuse(List<PendingCommand> commands, RuntimeException cause) {
    commands.forEach(command -> command.answer.completeExceptionally(cause));
  }
}
