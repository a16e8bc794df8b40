package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import dev.langchain4j.agent.tool.P;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.RunEntries;
import io.caxton.client.agent.effect.StartedEntry;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.store.References;
import io.caxton.client.trace.Traced;
import io.caxton.v1.Compensation;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.NewTask;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The durable operations of one run. Each records its outcome under a key. When the handler runs
 * again after a wait or a crash, an operation with a recorded outcome returns it immediately.
 *
 * <p>A key has 1 to 100 characters of [A-Za-z0-9._:/-] and is used once in a run; use {@link
 * #scope} in loops. Code outside steps and effects runs many times, so it must depend only on the
 * input and on recorded outcomes.
 *
 * <p>A wait frees the worker by throwing an {@link Error} through the handler. From then on every
 * operation throws, and the handler's result is ignored, so a catch or finally block cannot change
 * the run.
 */
public final class DurableRun {
  /** A step without a result. */
  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }

  /** A cleanup registered by {@link #onCancel}. */
  @FunctionalInterface
  public interface Cleanup {
    /** Withdraws the cleanup, so that a later cancellation does not start it. */
    void dismiss();
  }

  private final TaskContext task;
  private final LiveRun run;
  final RunEntries entries;
  private final TypedCalls calls;
  private final Codec codec;
  private final String prefix;

  private DurableRun(TaskContext task, LiveRun run, Codec codec, String prefix) {
    this.task = task;
    this.run = run;
    this.codec = codec;
    this.prefix = prefix;
    entries = new RunEntries(run);
    calls = new TypedCalls(run, entries, codec, prefix);
  }

  /** Returns the typed operations for the task handler of an Agent or StatefulAgent. */
  public static DurableRun of(TaskContext task, Codec codec) {
    if (!(task.recorded() instanceof LiveRun live)) {
      throw new IllegalArgumentException(
          "a DurableRun needs a TaskContext that an agent passed to its handler");
    }
    return new DurableRun(task, live, codec, "");
  }

  /** The id of the run's task, as in {@link RunHandle#id}. A redrive or fork has a new id. */
  public String id() {
    return task.taskId();
  }

  /** The current attempt, with its fencing token and labels. Its values are not recorded. */
  public TaskContext task() {
    return task;
  }

  /** The same run in bytes, which the LangChain4j adapters take. Its keys ignore {@link #scope}. */
  public Run untyped() {
    return run;
  }

  /**
   * Returns a view whose keys begin with {@code name/}, for a loop iteration or a helper method.
   */
  public DurableRun scope(Object name) {
    return new DurableRun(task, run, codec, prefix + name + '/');
  }

  /**
   * Makes a call that is safe to repeat, and returns once its result is durable. A crash before
   * that write runs the call again. An exception is retried as in {@link StepPolicy#DEFAULT},
   * unless it is a {@link FinalFailure}.
   *
   * @throws StepFailed if the step has used up its tries
   */
  public <T> T step(String key, Class<T> type, Callable<T> call) {
    return calls.step(key, type, StepPolicy.DEFAULT, call);
  }

  public <T> T step(String key, Class<T> type, StepPolicy policy, Callable<T> call) {
    return calls.step(key, type, policy, call);
  }

  public <T> T step(String key, TypeRef<T> type, Callable<T> call) {
    return calls.step(key, type.type(), StepPolicy.DEFAULT, call);
  }

  public <T> T step(String key, TypeRef<T> type, StepPolicy policy, Callable<T> call) {
    return calls.step(key, type.type(), policy, call);
  }

  public void step(String key, Action action) {
    step(
        key,
        Void.class,
        () -> {
          action.run();
          return null;
        });
  }

  /** Starts a step on its own virtual thread. */
  public <T> Pending<T> startStep(String key, Class<T> type, Callable<T> call) {
    return calls.startStep(key, type, StepPolicy.DEFAULT, call);
  }

  public <T> Pending<T> startStep(String key, Class<T> type, StepPolicy policy, Callable<T> call) {
    return calls.startStep(key, type, policy, call);
  }

  public <T> Pending<T> startStep(String key, TypeRef<T> type, Callable<T> call) {
    return calls.startStep(key, type.type(), StepPolicy.DEFAULT, call);
  }

  public <T> Pending<T> startStep(
      String key, TypeRef<T> type, StepPolicy policy, Callable<T> call) {
    return calls.startStep(key, type.type(), policy, call);
  }

  /**
   * Makes a call that changes another system, recording the intent before it and the result after
   * it. If a crash leaves the outcome unknown, the policy decides; the default repeats the call
   * with the same idempotency key.
   *
   * @throws io.caxton.client.agent.EffectFailed if the call has used up its tries, by default one
   */
  public <T> T effect(String key, Class<T> type, EffectCall<T> call) {
    return calls.effect(key, type, EffectPolicy.REPEAT, call);
  }

  public <T> T effect(String key, Class<T> type, EffectPolicy policy, EffectCall<T> call) {
    return calls.effect(key, type, policy, call);
  }

  public <T> T effect(String key, TypeRef<T> type, EffectCall<T> call) {
    return calls.effect(key, type.type(), EffectPolicy.REPEAT, call);
  }

  public <T> T effect(String key, TypeRef<T> type, EffectPolicy policy, EffectCall<T> call) {
    return calls.effect(key, type.type(), policy, call);
  }

  /**
   * Starts an effect on its own virtual thread. The run does not end or suspend before it finishes.
   */
  public <T> Pending<T> startEffect(String key, Class<T> type, EffectCall<T> call) {
    return calls.startEffect(key, type, EffectPolicy.REPEAT, call);
  }

  public <T> Pending<T> startEffect(
      String key, Class<T> type, EffectPolicy policy, EffectCall<T> call) {
    return calls.startEffect(key, type, policy, call);
  }

  public <T> Pending<T> startEffect(String key, TypeRef<T> type, EffectCall<T> call) {
    return calls.startEffect(key, type.type(), EffectPolicy.REPEAT, call);
  }

  public <T> Pending<T> startEffect(
      String key, TypeRef<T> type, EffectPolicy policy, EffectCall<T> call) {
    return calls.startEffect(key, type.type(), policy, call);
  }

  /**
   * Returns a policy that looks up an unknown outcome in the other system, and repeats the call
   * only if it finds nothing.
   */
  public <T> EffectPolicy askOtherSide(Class<T> type, EffectCall<Optional<T>> lookUp) {
    return EffectPolicy.askOtherSide(
        call ->
            lookUp
                .call(call)
                .map(
                    found ->
                        Payloads.encode(
                            codec, found, type, references(), "the result of the look-up")));
  }

  /** Suspends the run for at least this long by the cluster's clock. */
  public void sleep(String key, Duration duration) {
    timer(key, StartSleep.newBuilder().setMillis(millis(duration)), true).get();
  }

  public void sleepUntil(String key, Instant end) {
    timer(
            key,
            StartSleep.newBuilder()
                .setUntilWallMillis(millis(Duration.between(Instant.EPOCH, end))),
            true)
        .get();
  }

  public Pending<Void> startSleep(String key, Duration duration) {
    return timer(key, StartSleep.newBuilder().setMillis(millis(duration)), false);
  }

  /** Waits for the oldest unconsumed signal with this name, which may have arrived earlier. */
  public <T> T signal(String key, String name, Class<T> type) {
    return this.<T>receive(key, name, type, true).get();
  }

  public <T> T signal(String key, String name, TypeRef<T> type) {
    return this.<T>receive(key, name, type.type(), true).get();
  }

  /** Returns the signal's payload, or nothing if no signal arrives in time. */
  public <T> Optional<T> signal(String key, String name, Class<T> type, Duration timeout) {
    if (type == Void.class) {
      throw new IllegalArgumentException(
          "for a signal without a payload, use signal(key, name, timeout)");
    }
    return receiveWithin(key, name, timeout).map(entry -> payload(entry, type));
  }

  /** Returns whether a signal arrived in time, and ignores its payload. */
  public boolean signal(String key, String name, Duration timeout) {
    return receiveWithin(key, name, timeout).isPresent();
  }

  /** Prepares to receive a signal. If this loses a race, it consumes no signal. */
  public <T> Pending<T> startSignal(String key, String name, Class<T> type) {
    return receive(key, name, type, false);
  }

  public <T> Pending<T> startSignal(String key, String name, TypeRef<T> type) {
    return receive(key, name, type.type(), false);
  }

  /**
   * Waits for a person to answer "yes" or "no". The approval holds only for this value of {@code
   * call}.
   */
  public boolean approve(String key, String text, Object call) {
    return approve(key, Ask.of(text).permits(call));
  }

  /** Waits for an approval that has an addressee, a deadline or other options. */
  public boolean approve(String key, Ask ask) {
    return ask(key, ask.choices("yes", "no")).text().equalsIgnoreCase("yes");
  }

  /** Waits for a person's answer, which is any text if there are no choices. */
  public String ask(String key, String text, String... choices) {
    return ask(key, Ask.of(text).choices(choices)).text();
  }

  public QuestionAnswer ask(String key, Ask ask) {
    return question(key, ask, true).get();
  }

  public Pending<QuestionAnswer> startQuestion(String key, Ask ask) {
    return question(key, ask, false);
  }

  /** Starts a child run and waits for its result. Throws {@link ChildFailed} if the child fails. */
  public <I, O> O call(String key, Workflow<I, O> workflow, I input) {
    return child(key, workflow.task(input, references()), false, true, workflow::output).get();
  }

  /**
   * Starts a child run. It is cancelled with this run, but continues if this run completes or
   * fails.
   */
  public <I, O> Pending<O> start(String key, Workflow<I, O> workflow, I input) {
    return child(key, workflow.task(input, references()), false, false, workflow::output);
  }

  /** Starts a child run that continues even if this run is cancelled. */
  public <I, O> Pending<O> startDetached(String key, Workflow<I, O> workflow, I input) {
    return child(key, workflow.task(input, references()), true, false, workflow::output);
  }

  /**
   * Returns the member that finished first, even if it failed. The winner is recorded, and the
   * others continue. A losing step that is still running when the handler returns or suspends is
   * interrupted, and starts again in a replay unless it was cancelled.
   */
  public Pending<?> any(String key, Pending<?>... members) {
    return any(key, List.of(members));
  }

  public <P extends Pending<?>> P any(String key, List<P> members) {
    if (members.stream().allMatch(member -> member.blockedByOwnKey)) {
      members.forEach(Pending::requireAwaitable);
    }
    return members.get(HandlerExit.guard(run, () -> entries.any(prefix + key, started(members))));
  }

  /**
   * Waits until every member has finished. Read each result or failure with {@link Pending#get}.
   */
  public void all(String key, Pending<?>... members) {
    List.of(members).forEach(Pending::requireAwaitable);
    HandlerExit.guardAction(run, () -> entries.all(prefix + key, started(List.of(members))));
  }

  /**
   * Waits until every member has finished. Returns the results in order, or throws the first
   * failure in the list.
   */
  public <T> List<T> all(String key, List<Pending<T>> members) {
    all(key, members.toArray(Pending<?>[]::new));
    return members.stream().map(Pending::get).toList();
  }

  /** Returns the cluster's time when the run first reached this key. */
  public Instant now(String key) {
    return Instant.ofEpochMilli(HandlerExit.guard(run, () -> entries.wallMillis(prefix + key)));
  }

  /** Returns a generator with a recorded seed. It is not suitable for secrets. */
  public Random random(String key) {
    return new Random(
        Long.parseLong(
            value(key, () -> Long.toString(ThreadLocalRandom.current().nextLong(1L << 48)))));
  }

  public UUID uuid(String key) {
    return UUID.fromString(value(key, () -> "\"" + UUID.randomUUID() + '"').replace("\"", ""));
  }

  /**
   * Returns the version of the code that this run follows from here on. A run that arrives for the
   * first time records {@code current}, which is at least 1. A run that passed this point before
   * the marker was added gets 0.
   */
  public int version(String key, int current) {
    if (current < 1) {
      throw new IllegalArgumentException("the version is " + current + ", but must be at least 1");
    }
    return Integer.parseInt(
        value(key, () -> Integer.toString(entries.isReplaying() ? 0 : current)));
  }

  /**
   * Registers a workflow that the cluster starts if this run is cancelled, even while no worker is
   * running.
   */
  public <I> Cleanup onCancel(String key, Workflow<I, ?> workflow, I input) {
    NewTask.Builder cleanup = workflow.task(input, references());
    Compensation.Builder compensation =
        Compensation.newBuilder()
            .setQueue(cleanup.getQueue())
            .setPayload(cleanup.getPayload())
            .addAllLabels(cleanup.getLabelsList())
            .setPriority(cleanup.getPriority())
            .setRetry(cleanup.getRetry())
            .setAttemptTimeoutMillis(cleanup.getAttemptTimeoutMillis());
    return remote(
            key,
            EntryKind.ENTRY_KIND_CLEANUP,
            RunItem.newBuilder().setCleanup(compensation),
            false,
            entry -> entry)
        ::cancel;
  }

  /** Appends to the text that {@link RunHandle#follow} streams. A replay writes the text again. */
  public void say(String text) {
    HandlerExit.guardAction(run, () -> run.say(text));
  }

  References references() {
    return run.references();
  }

  <O> Pending<O> child(
      String key,
      NewTask.Builder child,
      boolean detached,
      boolean wait,
      Function<ByteString, O> decode) {
    HeldKeys held = HeldKeys.of(task);
    if (wait) {
      held.passTo(child);
    }
    StartChild.Builder start =
        StartChild.newBuilder().setTask(Traced.task(child.build())).setDetached(detached);
    Pending<O> pending =
        remote(
            key,
            EntryKind.ENTRY_KIND_CHILD,
            RunItem.newBuilder().setChild(start),
            wait,
            entry -> {
              if (entry.getState() == EffectState.EFFECT_STATE_FAILED) {
                throw new ChildFailed(entry.getChildId(), entry.getFailure());
              }
              return decode.apply(entry.getResult());
            });
    pending.blockedByOwnKey = held.blocks(child);
    return pending;
  }

  private Pending<Void> timer(String key, StartSleep.Builder sleep, boolean wait) {
    return remote(
        key, EntryKind.ENTRY_KIND_SLEEP, RunItem.newBuilder().setSleep(sleep), wait, entry -> null);
  }

  private <T> Pending<T> receive(String key, String name, Type type, boolean wait) {
    return remote(
        key,
        EntryKind.ENTRY_KIND_SIGNAL,
        RunItem.newBuilder().setReceive(ReceiveSignal.newBuilder().setName(name)),
        wait,
        entry -> payload(entry, type));
  }

  /**
   * Unknown fields are ignored, so that the first pass and every replay accept the same signals.
   */
  @SuppressWarnings("TypeParameterUnusedInFormals") // Callers hold the Class or TypeRef of T.
  private <T> T payload(RecordedEffect signal, Type type) {
    try {
      return Payloads.decodeInput(
          codec, signal.getResult(), type, true, "signal '" + signal.getName() + "'");
    } catch (FinalFailure undecodable) {
      throw new InvalidSignal(signal.getKey(), undecodable);
    }
  }

  private Optional<RecordedEffect> receiveWithin(String key, String name, Duration timeout) {
    RunItem.Builder receive =
        RunItem.newBuilder()
            .setReceive(ReceiveSignal.newBuilder().setName(name).setTimeoutMillis(millis(timeout)));
    return remote(key, EntryKind.ENTRY_KIND_SIGNAL, receive, true, Optional::of)
        .get()
        .filter(entry -> !entry.getTimedOut());
  }

  private Pending<QuestionAnswer> question(String key, Ask ask, boolean wait) {
    return remote(
        key,
        EntryKind.ENTRY_KIND_QUESTION,
        RunItem.newBuilder().setQuestion(ask.question),
        wait,
        entry -> QuestionAnswer.of(entry.getQuestion()));
  }

  private <T> Pending<T> remote(
      String key,
      EntryKind kind,
      RunItem.Builder action,
      boolean wait,
      Function<RecordedEffect, T> outcome) {
    return new Pending<>(
        run,
        HandlerExit.guard(run, () -> entries.start(prefix + key, kind, action, wait)),
        outcome);
  }

  private String value(String key, Supplier<String> fresh) {
    return HandlerExit.guard(run, () -> entries.value(prefix + key, fresh))
        .getResult()
        .toStringUtf8();
  }

  private static List<StartedEntry> started(List<? extends Pending<?>> members) {
    return members.stream().map(member -> member.entry).toList();
  }

  /** Rounds up, so that no wait ends early. */
  private static long millis(Duration duration) {
    return Math.max(0, duration.plusNanos(999_999).toMillis());
  }
}
