package io.caxton.client.agent.effect;

import java.lang.ref.WeakReference;
import java.util.Optional;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * The scope whose code a thread runs, or whose code created the thread.
 *
 * @param scope is weak, because a pool's thread outlives the handler that created it
 * @param direct whether the engine called the code, so that its keys have the scope's prefix
 * @param unseen true for a created thread until its first operation
 */
record ThreadScope(WeakReference<Scope> scope, boolean direct, AtomicBoolean unseen) {
  private static final ThreadScope NONE = new ThreadScope(null, false, false);
  private static final Pattern JDK =
      Pattern.compile("(java|jdk|com\\.google)\\..*|.*\\.ThreadScope(\\$.*)?");
  static final Pattern SDK = Pattern.compile("io\\.(grpc|caxton\\.client)\\..*");
  private static final ThreadLocal<ThreadScope> CURRENT =
      new InheritableThreadLocal<>() {
        @Override
        protected ThreadScope initialValue() {
          return NONE;
        }

        @Override
        protected ThreadScope childValue(ThreadScope parent) {
          Scope creator = parent.scope.get();
          if (creator == null || creator.closed || isCalledBySdk()) {
            return NONE;
          }
          creator.activity.unseenThreads.incrementAndGet();
          ThreadScope child = new ThreadScope(creator, false, true);
          if (creator.isRoot() && parent.direct) {
            creator.live.startOrder.before(child.unseen);
          } else if (creator.isRoot() && !ForkJoinTask.inForkJoinPool()) {
            creator.live.substitutions.parents.add(Thread.currentThread());
          }
          return child;
        }
      };

  ThreadScope(Scope scope, boolean direct, boolean unseen) {
    this(new WeakReference<>(scope), direct, new AtomicBoolean(unseen));
  }

  static ThreadScope current() {
    return CURRENT.get();
  }

  /** Binds the calling thread, and returns its previous binding. */
  ThreadScope bind() {
    ThreadScope before = CURRENT.get();
    CURRENT.set(this);
    return before;
  }

  /** A platform thread that a scope created may belong to a pool, and work for any scope. */
  Optional<Scope> in(Invocation live) {
    return Optional.ofNullable(scope.get())
        .filter(
            own ->
                own.live.equals(live)
                    && (direct || (!own.closed && Thread.currentThread().isVirtual())));
  }

  void seen() {
    Scope creator = scope.get();
    if (creator != null && unseen.getAndSet(false)) {
      creator.activity.unseenThreads.decrementAndGet();
    }
  }

  private static boolean isCalledBySdk() {
    return StackWalker.getInstance()
        .walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .dropWhile(JDK.asMatchPredicate())
                    .limit(1)
                    .anyMatch(SDK.asMatchPredicate()));
  }
}
