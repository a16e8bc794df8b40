package io.caxton.server.propose;

import io.caxton.server.consensus.Proposal;
import io.caxton.state.result.Effect;
import io.caxton.state.result.Result;
import io.caxton.state.result.ResultSink;
import io.caxton.v1.Record;
import java.util.List;
import java.util.function.Consumer;

/**
 * The commands of one record on their way through the log. At apply each result is kept here; the
 * answers are given later, all together, away from the apply thread.
 */
public final class Batch implements Proposal, ResultSink {
  private final Record record;
  private final long term;
  private final List<PendingCommand> commands;
  final long bytes;
  final long proposedNanos;

  /** Applied here by way of another node's snapshot: its results are not known. */
  private volatile boolean lost;

  Batch(Record record, long term, List<PendingCommand> commands, long bytes, long proposedNanos) {
    this.record = record;
    this.term = term;
    this.commands = commands;
    this.bytes = bytes;
    this.proposedNanos = proposedNanos;
  }

  @Override
  public Record record() {
    return record;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public void accept(int index, Result result) {
    commands.get(index).result = result;
  }

  /** It is in the state, but nobody here saw what came of it. */
  public void lose() {
    lost = true;
  }

  boolean isLost() {
    return lost;
  }

  /** Answers the callers, then has the effects performed. */
  void answer(Consumer<Effect> effects) {
    for (PendingCommand command : commands) {
      command.answer.complete(command.result);
    }
    for (PendingCommand command : commands) {
      command.result.effects().forEach(effects);
    }
  }

  void fail(RuntimeException cause) {
    for (PendingCommand command : commands) {
      command.answer.completeExceptionally(cause);
    }
  }

  int groupWeight() {
    int sum = 0;
    for (PendingCommand command : commands) {
      sum += command.groupWeight();
    }
    return sum;
  }

  int weight() {
    return commands.stream().mapToInt(PendingCommand::weight).sum();
  }
}
