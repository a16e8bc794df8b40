package io.caxton.testkit;

import com.google.common.base.Throwables;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.effect.Observer;
import io.caxton.client.codec.Codec;
import io.caxton.client.durable.DurableRun;
import io.caxton.v1.NewTask;
import io.caxton.v1.RunItem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One run of a {@link RunCheck}: it injects the interruption, and compares the handler's passes.
 */
final class Trial {
  /**
   * A choice between two equally likely branches escapes so many replays once in a million checks.
   * Slow handlers get fewer.
   */
  private static final int FINAL_REPLAYS = 20;

  final String id = "check-" + UUID.randomUUID();

  /** What the effect whose response was lost has returned. */
  final Map<String, ByteString> lost = new ConcurrentHashMap<>();

  private final String target;
  private final int finalReplays;
  private final long replaysUntilNanos;
  private final AtomicBoolean failed = new AtomicBoolean();

  // Guarded by this.
  private final Map<String, List<String>> points = new LinkedHashMap<>();
  private final Map<String, Integer> positions = new HashMap<>();
  private final Multiset<String> kinds = LinkedHashMultiset.create();
  private final Multiset<String> calls = LinkedHashMultiset.create();
  private final Set<String> begun = new LinkedHashSet<>();
  private final Map<String, String> requests = new HashMap<>();
  private final List<Object> results = new ArrayList<>();
  private int replaysLeft;
  private int continuations;
  private String interruption = "";
  private Optional<String> divergence = Optional.empty();

  private Trial(String target, int finalReplays, Duration replayTime) {
    this.target = target;
    this.finalReplays = finalReplays;
    replaysUntilNanos = System.nanoTime() + replayTime.toNanos();
    replaysLeft = finalReplays;
  }

  static Trial uninterrupted() {
    return new Trial("", 0, Duration.ZERO);
  }

  /** Runs a trial for each point at which this one could have been interrupted. */
  void interruptEach(Duration timeout, Consumer<Trial> run) {
    run.accept(new Trial("", FINAL_REPLAYS, timeout.dividedBy(2)));
    for (List<String> names : passedPoints()) {
      boolean found = false;
      for (int i = 0; i < names.size() && !found; i++) {
        Trial trial = new Trial(names.get(i), 0, Duration.ZERO);
        run.accept(trial);
        found = trial.wasInterrupted();
      }
      if (!found) {
        System.getLogger(RunCheck.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "the check could not interrupt the {0}, because later runs did not reach it. Reset"
                    + " your fakes in setup",
                names.getFirst());
      }
    }
  }

  private synchronized List<List<String>> passedPoints() {
    return List.copyOf(points.values());
  }

  private synchronized boolean wasInterrupted() {
    return !interruption.isEmpty();
  }

  private int position(String key) {
    return positions.computeIfAbsent(named(key), unused -> positions.size());
  }

  /** Returns whether to interrupt the run here. */
  private boolean reach(String kind, String key) {
    String point = kind + ' ' + named(key);
    if (points.containsKey(point)) {
      return false;
    }
    // Keys can be random and concurrent calls end in any order, so the best name comes first.
    List<String> names =
        List.of(point, kind + " begun " + position(key), kind + " ended " + kinds.add(kind, 1));
    points.put(point, names);
    return names.contains(target);
  }

  <O> O pass(DurableRun run, Codec codec, Callable<O> handler) throws Exception {
    if (!run.id().equals(id)) {
      return handler.call();
    }
    // A resume retries failures, so the handler may then take another path.
    if (failed.getAndSet(false) && run.task().attempt() == 1) {
      forgetPasses();
    }
    Pass pass = new Pass((LiveRun) run.untyped());
    pass.run.observe(pass);
    O result;
    try {
      result = handler.call();
    } catch (Exception ended) {
      failed.set(
          Throwables.getCausalChain(ended).stream().anyMatch(FinalFailure.class::isInstance));
      throw ended;
    }
    pass.run.requireActive();
    Optional<ByteString> next = pass.run.ending().returned(result);
    pass.returned(
        next.isPresent() ? "continueAsNew(" + next.get().toStringUtf8() + ")" : result, codec);
    if (next.isPresent()) {
      continued();
    }
    return result;
  }

  /** A continuation has a new history, so it is not compared with the passes before it. */
  private synchronized void continued() {
    continuations++;
    forgetPasses();
    lost.clear();
    replaysLeft = finalReplays;
  }

  private synchronized void forgetPasses() {
    begun.clear();
    requests.clear();
    results.clear();
  }

  private String named(String key) {
    return "'" + key + "'" + (continuations > 0 ? " in continuation " + continuations : "");
  }

  synchronized String explain(Throwable problem) {
    String repeats =
        calls.entrySet().stream()
            .filter(call -> call.getCount() > 1)
            .map(
                call ->
                    "\nThe code of effect %s completed %d times. If it acted more than once, pass call.idempotencyKey() to the service, or use a look-up or holdFor."
                        .formatted(call.getElement(), call.getCount()))
            .collect(Collectors.joining());
    return (interruption.isEmpty() ? "Without an interruption" : "With " + interruption)
        + ": "
        + divergence
            .map(
                what ->
                    what
                        + ". Outside steps and effects, use only the input and recorded results. A"
                        + " replay skips the code of a step, so return what it computes instead of"
                        + " changing a variable.")
            .orElse(problem + repeats);
  }

  private static boolean isSame(Object one, Object other, Codec codec) {
    try {
      return Objects.deepEquals(one, other)
          || (one != null
              && other != null
              && Objects.deepEquals(
                  codec.encode(one, one.getClass()), codec.encode(other, other.getClass())));
    } catch (RuntimeException needsDeclaredType) {
      return String.valueOf(one).equals(String.valueOf(other));
    }
  }

  private final class Pass implements Observer {
    private final LiveRun run;
    private final Set<String> own = new HashSet<>();

    Pass(LiveRun run) {
      this.run = run;
    }

    @Override
    public void began(String key) {
      synchronized (Trial.this) {
        own.add(key);
        position(key);
        if (begun.add(key) && !results.isEmpty()) {
          throw diverged("a replay began '" + key + "', which the first pass did not");
        }
      }
    }

    @Override
    public void requested(String key, RunItem item) {
      NewTask child = item.getChild().getTask();
      String request =
          String.join(
                  " ",
                  child.getQueue(),
                  child.getOrderingKey(),
                  child.getPayload().toStringUtf8(),
                  item.getCleanup().getPayload().toStringUtf8(),
                  item.getQuestion().getPermits(),
                  item.getReceive().getName())
              .strip();
      synchronized (Trial.this) {
        String first = requests.computeIfAbsent(key, unused -> request);
        if (own.contains(key) && !first.equals(request)) {
          throw diverged(
              "'%s' was started with <%s>, but a replay gave it <%s>"
                  .formatted(key, first, request));
        }
      }
    }

    @Override
    public void observed(String key) {
      synchronized (Trial.this) {
        if (reach("outcome", key)) {
          throw replay(named(key));
        }
      }
    }

    @Override
    public void called(String key, ByteString result) throws TimeoutException {
      synchronized (Trial.this) {
        calls.add(named(key));
        if (reach("response", key)) {
          lost.put(key, result);
          interruption = "a lost response of effect " + named(key);
          throw new TimeoutException("the check dropped this response");
        }
      }
    }

    @Override
    public boolean losesResult(String key) {
      synchronized (Trial.this) {
        if (!reach("result", key)) {
          return false;
        }
        interruption = "a lost result of step " + named(key) + ", which then ran again";
        return true;
      }
    }

    @Override
    public boolean skipsBackoffs() {
      return true;
    }

    void returned(Object result, Codec codec) {
      synchronized (Trial.this) {
        for (String key : begun) {
          if (!own.contains(key)) {
            throw diverged("a replay did not begin '" + key + "', which an earlier pass did");
          }
        }
        results.add(result);
        if (!isSame(results.getFirst(), result, codec)) {
          throw diverged(
              "the handler returned <%s>, but <%s> after replaying %s"
                  .formatted(results.getFirst(), result, begun));
        }
        boolean hasTime = replaysLeft == finalReplays || System.nanoTime() - replaysUntilNanos < 0;
        if (hasTime && replaysLeft-- > 0) {
          throw replay("the last operation");
        }
      }
    }

    private RuntimeException replay(String after) {
      interruption = "a replay after " + after;
      return run.fail(RetryAfter.release(Duration.ZERO, interruption));
    }

    private RuntimeException diverged(String what) {
      divergence = divergence.or(() -> Optional.of(what));
      return run.fail(new FinalFailure(what));
    }
  }
}
