package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.Suspended;
import io.caxton.client.store.References;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.client.trace.Traced;
import io.caxton.v1.Charge;
import io.caxton.v1.EffectState;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.Spending;
import io.caxton.v1.TaskOutcome;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A run as one call of a handler sees it. */
public final class LiveRun implements Run {
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._:/-]{1,100}");

  /** A try that is under way. What it records itself has keys below its own. */
  private static final class Outer {
    final String prefix;
    final Set<String> keys = new HashSet<>();
    boolean suspended;

    Outer(String key) {
      prefix = key + '/';
    }
  }

  private final RunLine line;
  private final Map<Thread, Outer> outers = new ConcurrentHashMap<>();
  private final RunItem subject;
  private final BooleanSupplier stopped;
  private final Set<String> keys = ConcurrentHashMap.newKeySet();
  private final Set<Thread> beside = ConcurrentHashMap.newKeySet();
  private final Map<String, ByteString> results = new ConcurrentHashMap<>();
  private final ReentrantLock reading = new ReentrantLock();
  private final PartWriter parts = new PartWriter(part -> send(item("").setPart(part)));
  private volatile String waitsFor = "";

  /**
   * @param subject names the task or message
   * @param stopped whether the handler was told to stop
   */
  public LiveRun(RunLine line, RunItem.Builder subject, BooleanSupplier stopped) {
    this.line = line;
    this.subject =
        subject.setToken(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE)).build();
    this.stopped = stopped;
  }

  /**
   * Calls a handler, and waits for what its run has under way, if it has one. Throws {@link
   * Suspended} if that waits.
   */
  public static <T> T around(Callable<T> handler, Supplier<Optional<LiveRun>> run)
      throws Exception {
    T result;
    try {
      result = handler.call();
    } catch (Exception | Error thrown) {
      run.get().ifPresent(LiveRun::finish);
      if (thrown instanceof CompletionException
          && thrown.getCause() instanceof EffectFailed failed) {
        throw failed;
      }
      throw thrown;
    }
    run.get().ifPresent(LiveRun::finish);
    return result;
  }

  private void finish() {
    while (!beside.isEmpty()) {
      try {
        for (Thread thread : beside) {
          thread.join();
        }
      } catch (InterruptedException toldToStop) {
        beside.forEach(Thread::interrupt);
      }
    }
    parts.flush();
    requireAwake();
  }

  @Override
  public ByteString effect(String key, EffectPolicy policy, EffectCall<ByteString> call) {
    return perform(take(key), policy, call);
  }

  private ByteString perform(String key, EffectPolicy policy, EffectCall<ByteString> call) {
    int from = parts.length();
    ByteString result =
        results.containsKey(key)
            ? references().load(results.get(key))
            : new EffectTries(
                    this,
                    key,
                    policy,
                    effect -> {
                      if (policy.says()) {
                        parts.rewind(from);
                      }
                      return below(key, () -> call.call(effect));
                    })
                .run();
    if (policy.says()) {
      parts.endWith(from, result);
    }
    return result;
  }

  private ByteString below(String key, Callable<ByteString> call) throws Exception {
    Outer outer = new Outer(key);
    Outer before = outers.put(Thread.currentThread(), outer);
    try {
      ByteString result = call.call();
      // It has caught that it waits: what it gives is no result.
      if (outer.suspended) {
        requireAwake();
      }
      return result;
    } finally {
      outers.compute(Thread.currentThread(), (thread, mine) -> before);
    }
  }

  private Optional<Outer> outer() {
    return Optional.ofNullable(outers.get(Thread.currentThread()));
  }

  @Override
  public CompletableFuture<ByteString> effectAsync(
      String key, EffectPolicy policy, EffectCall<ByteString> call) {
    String whole = take(key);
    CompletableFuture<ByteString> result = new CompletableFuture<>();
    Thread thread =
        Thread.ofVirtual()
            .unstarted(
                CurrentTrace.OF_PROGRAM.carry(
                    () -> {
                      try {
                        result.complete(perform(whole, policy, call));
                      } catch (RuntimeException | Error failure) {
                        result.completeExceptionally(failure);
                      } finally {
                        beside.remove(Thread.currentThread());
                      }
                    }));
    beside.add(thread);
    thread.start();
    return result;
  }

  @Override
  public Question ask(String key, NewQuestion question) {
    return answered(take(key), question);
  }

  Question answered(String key, NewQuestion question) {
    return line.question(begin(item(key).setAsk(question)).getChildId());
  }

  @Override
  public List<TaskOutcome> delegate(String key, NewGroup group) {
    String whole = take(key);
    NewGroup traced =
        group.toBuilder().clearTasks().addAllTasks(Traced.tasks(group.getTasksList())).build();
    return line
        .outcomes(begin(item(whole).setDelegate(references().slim(traced))).getChildId())
        .stream()
        .map(
            outcome ->
                outcome.toBuilder().setResult(references().load(outcome.getResult())).build())
        .toList();
  }

  @Override
  public void say(String part) {
    parts().add(ByteString.copyFromUtf8(part));
  }

  @Override
  public void percent(int percent) {
    if (percent < 0 || percent > 100) {
      throw new IllegalArgumentException("percent is " + percent + ", 0 to 100");
    }
    parts().percent(percent);
  }

  @Override
  public void spent(Charge... used) {
    send(item("").setSpending(Spending.newBuilder().addAllSpent(List.of(used))));
  }

  /** Gives the key as it is recorded. */
  private String take(String given) {
    String key = outer().map(outer -> outer.prefix + given).orElse(given);
    requireAwake();
    if (!KEY.matcher(key).matches()) {
      throw new FinalFailure("key is '" + key + "', 1 to 100 characters of [A-Za-z0-9._:/-]");
    }
    if (!outer().map(outer -> outer.keys).orElse(keys).add(key)) {
      throw new FinalFailure(
          "key '" + key + "' is used twice in one run: in a loop, add the round");
    }
    return key;
  }

  private PartWriter parts() {
    if (subject.getTaskId().isEmpty()) {
      throw new IllegalStateException("only the run of a task has parts, not that of a message");
    }
    return parts;
  }

  RunItem.Builder item(String key) {
    return subject.toBuilder().setKey(key);
  }

  References references() {
    return line.references();
  }

  /** Records something new, unless the handler is to stop. */
  RunResult begin(RunItem.Builder item) {
    requireAwake();
    if (isStopped()) {
      throw new CancellationException("the handler was told to stop");
    }
    RunResult result = send(item);
    if (!result.getWaitsFor().isEmpty()) {
      waitsFor = result.getWaitsFor();
      requireAwake();
    }
    return result;
  }

  RunResult send(RunItem.Builder item) {
    return line.record(item.build());
  }

  boolean isStopped() {
    return stopped.getAsBoolean();
  }

  void requireAwake() {
    if (!waitsFor.isEmpty()) {
      outer().ifPresent(outer -> outer.suspended = true);
      throw new Suspended(waitsFor);
    }
  }

  /** Of an effect that is done. Reads those of all: the handler is about to ask for them. */
  ByteString recorded(String runId, String key) {
    reading.lock();
    try {
      if (!results.containsKey(key)) {
        line.effects(runId).stream()
            .filter(effect -> effect.getState() == EffectState.EFFECT_STATE_DONE)
            .forEach(effect -> results.put(effect.getKey(), effect.getResult()));
      }
    } finally {
      reading.unlock();
    }
    return references().load(results.get(key));
  }
}
