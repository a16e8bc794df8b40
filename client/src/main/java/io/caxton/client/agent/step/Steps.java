package io.caxton.client.agent.step;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.apart.ApartEpoch;
import io.caxton.client.agent.effect.Host;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.HandlerOutcome;
import io.caxton.client.agent.life.RunningTask;
import io.caxton.client.agent.recovery.Checkpointer;
import io.caxton.client.agent.recovery.LiveState;
import io.caxton.client.agent.recovery.StatefulConfig;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.RecoveredHandler;
import io.caxton.client.agent.state.RunMessageHandler;
import io.caxton.client.agent.state.Step;
import io.caxton.client.agent.state.StepTaskHandler;
import io.caxton.client.agent.step.StepCommit.End;
import io.caxton.client.trace.TraceParent;
import io.caxton.client.trace.TracedRun;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Message;
import io.caxton.v1.Performative;
import io.caxton.v1.RecoveryPlan;
import io.caxton.v1.RunItem;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Takes the agent's steps, one at a time: the handler decides, the cluster commits, events apply.
 */
public final class Steps<S> {
  private final AgentLife agent;
  private final Fleet fleet;
  private final StatefulConfig<S> config;
  private final LiveState<S> memory;
  private final Checkpointer<S> checkpointer;
  private final Optional<ApartEpoch> apart;

  Steps(
      AgentLife agent,
      Fleet fleet,
      StatefulConfig<S> config,
      LiveState<S> memory,
      Checkpointer<S> checkpointer,
      Optional<ApartEpoch> apart) {
    this.agent = agent;
    this.fleet = fleet;
    this.config = config;
    this.memory = memory;
    this.checkpointer = checkpointer;
    this.apart = apart;
  }

  /** Ends the message with what the handler decides. */
  void message(RunMessageHandler<S> handler, Message message, BooleanSupplier stopped)
      throws Exception {
    apart.ifPresent(epoch -> epoch.heard(message.getPosition()));
    Message whole = message.toBuilder().setBody(fleet.references().load(message.getBody())).build();
    take(
        Optional.of(Milestone.MESSAGE_RECEIVED),
        () -> {
          LiveRun run =
              new LiveRun(
                  agent.line(),
                  RunItem.newBuilder()
                      .setMessage(AgentMessages.id(message))
                      .setFence(message.getDeliveryCount()),
                  "",
                  new MessageHost(stopped, traced(message)),
                  Thread.currentThread());
          return LiveRun.around(
              () -> handler.handle(memory.state(), whole, run), () -> Optional.of(run));
        },
        request -> request.addAcks(AgentMessages.id(message)));
  }

  private TracedRun traced(Message message) {
    return new TracedRun(
        agent.config().fleet(),
        agent.identity().agentId(),
        "",
        new TraceParent(message.getTraceparent(), message.getTracestate()));
  }

  private record MessageHost(BooleanSupplier stopped, TracedRun traced) implements Host {
    @Override
    public boolean isStopped() {
      return stopped.getAsBoolean();
    }
  }

  /** Ends a message that no handler can help, and tells a sender that waits for a reply. */
  void refuse(Message message, String why) throws Exception {
    take(
        Optional.of(Milestone.MESSAGE_RECEIVED),
        () ->
            message.getReplyWith().isEmpty() || message.getFromAgent().isEmpty()
                ? new Step()
                : new Step()
                    .reply(
                        message, Performative.PERFORMATIVE_FAILURE, ByteString.copyFromUtf8(why)),
        request -> request.addAcks(AgentMessages.id(message)));
  }

  /** Completes the task with what the handler decides. */
  HandlerOutcome task(StepTaskHandler<S> handler, RunningTask run) throws Exception {
    Step[] decided = new Step[1];
    End end =
        take(
            Optional.of(Milestone.TASK_RECEIVED),
            () -> decided[0] = orEmpty(run.handling(() -> handler.handle(memory.state(), run))),
            request ->
                request
                    .addAllDocuments(run.document().stream().toList())
                    .addCompletions(
                        Completion.newBuilder()
                            .setTaskId(run.taskId())
                            .setFence(run.fence())
                            .setResult(decided[0].result())));
    return end == End.COUNTS
        ? new HandlerOutcome.Settled()
        : new HandlerOutcome.GivenBack("the attempt had already ended");
  }

  void recovered(RecoveredHandler<S> handler, RecoveryPlan plan) throws Exception {
    own(() -> handler.recovered(memory.state(), plan));
  }

  /** A step that ends neither message nor task. */
  public void own(Callable<Step> decision) throws Exception {
    try {
      take(Optional.empty(), decision, request -> {});
    } catch (StepRefused refused) {
      throw refused.refusal();
    }
  }

  private End take(
      Optional<Milestone> received, Callable<Step> decision, Consumer<CommitRequest.Builder> ending)
      throws Exception {
    memory.lock().lockInterruptibly();
    try {
      End end;
      do {
        if (agent.over()) {
          throw new AgentOver(true);
        }
        received.ifPresent(config::at);
        Step step = orEmpty(decision.call());
        CommitRequest.Builder request = step.items().toBuilder();
        ending.accept(request);
        config.at(Milestone.BEFORE_COMMIT);
        end =
            request.build().equals(CommitRequest.getDefaultInstance())
                ? End.COUNTS
                : commit(step, request);
      } while (end == End.DECIDE_AGAIN);
      return end;
    } finally {
      memory.lock().unlock();
    }
  }

  /** Who decides nothing may say so by null: trying it again would do its work again. */
  private static Step orEmpty(Step step) {
    return Objects.requireNonNullElseGet(step, Step::new);
  }

  private End commit(Step step, CommitRequest.Builder request) throws CaxtonException {
    long before = memory.seq();
    apart.ifPresent(epoch -> epoch.name(request));
    boolean counts = false;
    try {
      End end = new StepCommit<>(agent, fleet, config, memory, request, apart).run();
      counts = end == End.COUNTS;
      return end;
    } catch (CaxtonException refusal) {
      throw isForGood(refusal.reason()) ? new StepRefused(refusal) : refusal;
    } finally {
      if (!counts) {
        apart.ifPresent(ApartEpoch::failed);
      }
      checkpointer.stepped(step, memory.seq() - before);
    }
  }

  /** Of a refusal that the same step gets again, whoever tries it and when. */
  private static boolean isForGood(ErrorReason reason) {
    return switch (reason) {
      case INVALID_ARGUMENT, ALREADY_EXISTS, CONVERSATION_CLOSED -> true;
      default -> false;
    };
  }
}
