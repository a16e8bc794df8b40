package io.caxton.client.durable;

import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.TypeRef;
import io.caxton.client.store.References;
import io.caxton.v1.StartSleep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The durable operations of one run. Put I/O in steps and effects, and the handler behaves as if it
 * had never been interrupted: after a long wait or a crash it runs again from the top, and its
 * threads receive the recorded outcomes in their original order.
 *
 * <p>Each operation has a key of 1 to 100 characters that is used once in a run; use {@link #scope}
 * in loops.
 *
 * <p>A waiting handler that leaves the worker's memory is unwound by an {@link Error}. From then on
 * every operation throws, so a catch or finally block cannot change the run.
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
  private final TypedWaits waits;
  private final TypedCalls calls;
  private final Codec codec;
  private final String prefix;

  private DurableRun(TaskContext task, LiveRun run, Codec codec, String prefix) {
    this.task = task;
    this.run = run;
    this.codec = codec;
    this.prefix = prefix;
    waits = new TypedWaits(task, run, codec, prefix);
    calls = new TypedCalls(run, codec, prefix);
  }

  /** Returns the typed operations for the task handler of an Agent or StatefulAgent. */
  public static DurableRun of(TaskContext task, Codec codec) {
    if (!(task.recorded() instanceof LiveRun live)) {
      throw new IllegalArgumentException(
          "a DurableRun needs a TaskContext that an agent passed to its handler");
    }
    return new DurableRun(task, live, codec, "");
  }

  /**
   * The id of the run's task, as in {@link RunHandle#id}. It stays the same when the run is resumed
   * or continues.
   */
  public String id() {
    return task.taskId();
  }

  /**
   * Return this from the handler to start it again with this input and an empty history. The run
   * keeps its id and its buffered signals.
   */
  @SuppressWarnings(
      "TypeParameterUnusedInFormals") // The value only stands in for the handler's result.
  public <O> O continueAsNew(Object input) {
    HandlerExit.guardAction(run, () -> run.ending().continueWith(input));
    return null;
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
    waits.timer(key, StartSleep.newBuilder().setMillis(TypedWaits.millis(duration)), true).get();
  }

  public void sleepUntil(String key, Instant end) {
    waits
        .timer(
            key,
            StartSleep.newBuilder()
                .setUntilWallMillis(TypedWaits.millis(Duration.between(Instant.EPOCH, end))),
            true)
        .get();
  }

  public Pending<Void> startSleep(String key, Duration duration) {
    return waits.timer(key, StartSleep.newBuilder().setMillis(TypedWaits.millis(duration)), false);
  }

  /** Waits for the oldest unconsumed signal with this name, which may have arrived earlier. */
  public <T> T signal(String key, String name, Class<T> type) {
    return waits.<T>receive(key, name, type, true).get();
  }

  public <T> T signal(String key, String name, TypeRef<T> type) {
    return waits.<T>receive(key, name, type.type(), true).get();
  }

  /** Returns the signal's payload, or nothing if no signal arrives in time. */
  public <T> Optional<T> signal(String key, String name, Class<T> type, Duration timeout) {
    if (type == Void.class) {
      throw new IllegalArgumentException(
          "for a signal without a payload, use signal(key, name, timeout)");
    }
    return waits.receiveWithin(key, name, timeout).map(entry -> waits.payload(entry, type));
  }

  /** Returns whether a signal arrived in time, and ignores its payload. */
  public boolean signal(String key, String name, Duration timeout) {
    return waits.receiveWithin(key, name, timeout).isPresent();
  }

  /** Prepares to receive a signal. If this loses a race, it consumes no signal. */
  public <T> Pending<T> startSignal(String key, String name, Class<T> type) {
    return waits.receive(key, name, type, false);
  }

  public <T> Pending<T> startSignal(String key, String name, TypeRef<T> type) {
    return waits.receive(key, name, type.type(), false);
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
    return waits.question(key, ask, true).get();
  }

  public Pending<QuestionAnswer> startQuestion(String key, Ask ask) {
    return waits.question(key, ask, false);
  }

  /** Starts a child run and waits for its result. Throws {@link ChildFailed} if the child fails. */
  public <I, O> O call(String key, Workflow<I, O> workflow, I input) {
    return waits
        .child(key, workflow.task(input, references()), false, true, workflow::output)
        .get();
  }

  /**
   * Starts a child run. It is cancelled with this run, but continues if this run completes or
   * fails.
   */
  public <I, O> Pending<O> start(String key, Workflow<I, O> workflow, I input) {
    return waits.child(key, workflow.task(input, references()), false, false, workflow::output);
  }

  /** Starts a child run that continues even if this run is cancelled. */
  public <I, O> Pending<O> startDetached(String key, Workflow<I, O> workflow, I input) {
    return waits.child(key, workflow.task(input, references()), true, false, workflow::output);
  }

  /**
   * Returns the member that finished first, even if it failed. The winner is recorded, and the
   * others continue. A losing step that is still running when the handler returns or is unwound is
   * interrupted, and starts again in a replay unless it was cancelled.
   */
  public Pending<?> any(String key, Pending<?>... members) {
    return any(key, List.of(members));
  }

  public <P extends Pending<?>> P any(String key, List<P> members) {
    return waits.any(key, members);
  }

  /**
   * Waits until every member has finished. Read each result or failure with {@link Pending#get}.
   */
  public void all(String key, Pending<?>... members) {
    waits.all(key, List.of(members));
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
    return Instant.ofEpochMilli(calls.value(key, () -> "").getEndedWallMillis());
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
    return HandlerExit.guard(run, () -> run.calls().version(prefix + key, current));
  }

  /**
   * Registers a workflow that the cluster starts if this run is cancelled, even while no worker is
   * running.
   */
  public <I> Cleanup onCancel(String key, Workflow<I, ?> workflow, I input) {
    return waits.cleanup(key, workflow.task(input, references()))::cancel;
  }

  /**
   * Appends to the text that {@link RunHandle#follow} streams. A replay neither erases nor repeats
   * it.
   */
  public void say(String text) {
    HandlerExit.guardAction(run, () -> run.say(text));
  }

  References references() {
    return run.references();
  }

  boolean hasEntries() {
    return run.hasEntries();
  }

  private String value(String key, Supplier<String> fresh) {
    return calls.value(key, fresh).getResult().toStringUtf8();
  }
}
