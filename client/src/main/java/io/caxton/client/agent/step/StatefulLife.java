package io.caxton.client.agent.step;

import io.caxton.client.AgentMessages;
import io.caxton.client.Fleet;
import io.caxton.client.agent.RecoveryReport;
import io.caxton.client.agent.apart.ApartEpoch;
import io.caxton.client.agent.apart.ConflictDesk;
import io.caxton.client.agent.apart.LocalJournal;
import io.caxton.client.agent.life.AgentConfig;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.HandlerOutcome;
import io.caxton.client.agent.life.Life;
import io.caxton.client.agent.life.RunningTask;
import io.caxton.client.agent.life.TaskWork;
import io.caxton.client.agent.recovery.Checkpointer;
import io.caxton.client.agent.recovery.LiveState;
import io.caxton.client.agent.recovery.Recovery;
import io.caxton.client.agent.recovery.StatefulConfig;
import io.caxton.client.agent.state.ConflictHandler;
import io.caxton.client.agent.state.RecoveredHandler;
import io.caxton.client.value.Decision;
import io.caxton.v1.Conflict;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One epoch of an agent with a state: recovered, it takes steps until the epoch is over. */
public final class StatefulLife<S> implements Life {
  private static final long LOOK_MILLIS = 100;

  private final AgentLife agent;
  private final LiveState<S> memory;
  private final RecoveryReport recovery;
  private final Checkpointer<S> checkpointer;
  private final Steps<S> steps;
  private final StatefulConfig<S> config;
  private final Optional<MessageWorker<S>> worker;
  private final Optional<ApartEpoch> apart;
  private final Fleet fleet;

  private StatefulLife(Fleet fleet, StatefulConfig<S> config, Recovery.Result<S> back) {
    this.config = config;
    agent = back.agent();
    memory = back.memory();
    recovery = back.report();
    checkpointer = new Checkpointer<>(fleet, config, back);
    this.fleet = fleet;
    apart =
        config
            .journal()
            .map(
                journal ->
                    new ApartEpoch(
                        agent,
                        fleet,
                        journal,
                        config.type().mergesEvents(),
                        recovery.plan().getPosition()));
    steps = new Steps<>(agent, fleet, config, memory, checkpointer, apart);
    AgentMessages messages = fleet.conversations().of(agent.identity());
    worker =
        config
            .onMessage()
            .map(
                handler ->
                    new MessageWorker<>(
                        agent,
                        new Inbox(agent, messages, config),
                        messages,
                        steps,
                        handler,
                        config.messageTriesMax(),
                        apart.isPresent()));
  }

  /** Recovers the agent and takes messages and tasks. */
  public static <S> StatefulLife<S> start(
      AgentConfig agent, StatefulConfig<S> config, Optional<StatefulLife<S>> before) {
    CompletableFuture<StatefulLife<S>> self = new CompletableFuture<>();
    TaskWork work =
        new TaskWork() {
          @Override
          public HandlerOutcome on(RunningTask run) throws Exception {
            return self.join().task(run);
          }

          @Override
          public void beforeLeaving() {
            self.join().checkpointBeforeLeaving();
          }
        };
    before.flatMap(StatefulLife::apart).ifPresent(ApartEpoch::end);
    config.journal().ifPresent(LocalJournal::bringIn);
    Recovery.Result<S> back =
        new Recovery<>(agent, work, config, before.map(StatefulLife::agent)).run();
    StatefulLife<S> life = new StatefulLife<>(agent.client().fleet(agent.fleet()), config, back);
    self.complete(life);
    life.open();
    return life;
  }

  private void open() {
    if (config.onRecovered().isPresent()) {
      recovered(config.onRecovered().get());
    }
    checkpointer.saveIfDue();
    look();
    worker.ifPresent(MessageWorker::start);
    config
        .onConflict()
        .forEach(
            (prefix, handler) ->
                new ConflictDesk(agent, fleet, prefix, conflict -> decide(handler, conflict))
                    .start());
    if (apart.isPresent() || !config.onConflict().isEmpty()) {
      new MergedEvents<>(agent, fleet, memory).start();
    }
    agent.open();
  }

  private Optional<Decision> decide(ConflictHandler<S> handler, Conflict conflict)
      throws Exception {
    memory.lock().lockInterruptibly();
    try {
      return handler.decide(memory.state(), conflict);
    } finally {
      memory.lock().unlock();
    }
  }

  private void recovered(RecoveredHandler<S> handler) {
    try {
      steps.recovered(handler, recovery.plan());
    } catch (RuntimeException | Error failed) {
      agent.abandon();
      throw failed;
    } catch (Exception failed) {
      agent.abandon();
      throw new IllegalStateException("agent " + agent.id() + " failed after its recovery", failed);
    }
  }

  /** What time alone brings about. */
  private void look() {
    if (agent.over()) {
      return;
    }
    if (apart.isEmpty() && agent.lease().over(agent.nanoTime())) {
      worker.ifPresent(MessageWorker::inDoubt);
    }
    worker.ifPresent(MessageWorker::lookAtHandler);
    Thread.ofVirtual().start(checkpointer::saveIfDue);
    agent.later(LOOK_MILLIS, this::look);
  }

  private HandlerOutcome task(RunningTask run) throws Exception {
    try {
      return steps.task(config.onTask().orElseThrow(), run);
    } catch (AgentOver over) {
      return new HandlerOutcome.GivenBack("the agent has stopped");
    }
  }

  @Override
  public AgentLife agent() {
    return agent;
  }

  public RecoveryReport recovery() {
    return recovery;
  }

  public LiveState<S> memory() {
    return memory;
  }

  /** Present if it may go on without the majority. */
  public Optional<ApartEpoch> apart() {
    return apart;
  }

  public Steps<S> steps() {
    return steps;
  }

  public Checkpointer<S> checkpointer() {
    return checkpointer;
  }

  @Override
  public void abandon() {
    agent.abandon();
    apart.ifPresent(ApartEpoch::end);
    worker.ifPresent(MessageWorker::abandon);
  }

  @Override
  public boolean isHandledBy(Thread thread) {
    return agent.isHandledBy(thread) || worker.filter(w -> w.isHandledBy(thread)).isPresent();
  }

  @Override
  public void drain() {
    worker.ifPresent(working -> working.close(agent.config().closeGrace()));
    agent.drain();
  }

  @Override
  public void close() {
    if (!agent.over()) {
      worker.ifPresent(working -> working.close(agent.config().closeGrace()));
    }
    agent.close();
    last();
  }

  @Override
  public void last() {
    apart.ifPresent(ApartEpoch::leave);
  }

  private void checkpointBeforeLeaving() {
    if (!config.checkpointOnClose() || !checkpointer.somethingNew()) {
      return;
    }
    try {
      checkpointer.save().get(agent.config().closeGrace().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException left) {
      // The events are there: the next instance replays them.
    }
  }
}
