package io.caxton.client.agent.effect;

import io.caxton.client.trace.TraceParent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The handler itself, or one try of a step or effect, whose key prefixes nested keys. */
final class Scope {
  final Invocation live;
  final String prefix;
  final Set<Waiter> waiters = new HashSet<>();
  final Activity activity = new Activity(waiters);
  final OutputWriter.Speaker speaker;

  /** The keys that were used with this prefix, and the scope that used each. */
  final Map<String, Scope> keys = new HashMap<>();

  /** The operations of this process that have no outcome yet. */
  final Set<Operation> running = new LinkedHashSet<>();

  /** The turn of the outermost step or effect around it, or 0 for the handler. */
  int outerTurn;

  /** Each completes after the callbacks of a future that the code was given. */
  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
  final Set<CompletableFuture<Void>> callbacks = new HashSet<>();

  /** The thread on which the engine called the code. */
  volatile Thread main;

  /** When a wait for the cluster last ended inside it. */
  long waitedUntilMillis = -Threads.FOREVER;

  /** The first half of a surrogate pair, with which the last streamed text ended. */
  String halfSaid = "";

  boolean returned;
  volatile boolean closed;

  /** The attempt ended inside this scope, so what its code returns is not its outcome. */
  volatile boolean incomplete;

  /** The span of this try. */
  volatile Optional<TraceParent> span = Optional.empty();

  private DeliveryQueue queue;

  Scope(Invocation live, String prefix) {
    this.live = live;
    this.prefix = prefix;
    speaker = new OutputWriter.Speaker(prefix);
  }

  TraceParent trace() {
    return span.orElseGet(() -> live.host.traced().caller());
  }

  boolean isRoot() {
    return prefix.isEmpty();
  }

  boolean hasOperations() {
    return queue != null;
  }

  DeliveryQueue queue() {
    if (queue == null) {
      queue = new DeliveryQueue(this);
    }
    return queue;
  }

  /** Whether its code, and all code inside it, only waits for the cluster. */
  boolean isIdle(boolean writesStalled) {
    return !waiters.isEmpty()
        && running.stream().allMatch(operation -> operation.isIdle(writesStalled))
        && !activity.isActive()
        && (isRoot() || !activity.isHeldUp());
  }

  /** The operations inside this scope whose code is running, innermost first. */
  Stream<Operation> tries() {
    return running.stream()
        .filter(each -> each.inner != null)
        .flatMap(each -> Stream.concat(each.inner.tries(), Stream.of(each)));
  }

  /** Returns this scope's operation that contains the given one, or else the given one. */
  Operation outermost(Operation nested) {
    return running.stream()
        .filter(each -> each.inner != null && nested.scope.prefix.startsWith(each.inner.prefix))
        .findFirst()
        .orElse(nested);
  }

  void noteWait() {
    if (!isRoot()) {
      live.root
          .tries()
          .filter(each -> prefix.startsWith(each.inner.prefix))
          .forEach(each -> each.inner.waitedUntilMillis = Threads.millis());
    }
  }

  void abandon(Predicate<Operation> unwanted) {
    for (Operation step : running.stream().filter(unwanted).toList()) {
      step.abandoned = true;
      step.cancel();
    }
  }

  void wakeAll() {
    List.copyOf(waiters).forEach(Waiter::wake);
  }

  void close() {
    if (closed) {
      return;
    }
    closed = true;
    List.copyOf(running).forEach(Operation::stop);
    if (!isRoot() && !returned && !incomplete && activity.isOutside(main)) {
      main.interrupt();
    }
    wakeAll();
  }

  /** Does not create the queue, which needs the loaded history. */
  String heldMarker() {
    return queue == null ? "" : queue.marker;
  }
}
