package io.caxton.client.agent.effect;

import com.google.common.cache.CacheBuilder;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.RecordedEffect;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Ends a replay in which the handler's own thread gives up on a thread that once answered in time,
 * as {@code get(timeout)} can at a busy limiter. Java has no hook for this, so the thread is
 * sampled.
 */
final class TimedJoins {
  private static final long SAMPLE_MILLIS = 20;

  /** A wait that ends so soon after an outcome has probably not expired. */
  private static final long REACTION_MILLIS = 100;

  /** A thread that began its operation later than this may have missed a timeout unnoticed. */
  private static final long PROMPT_MILLIS_MAX = 250;

  /** A thread that is this much slower than before may have missed a timer that no sample shows. */
  private static final long DELAY_MILLIS_MAX = 500;

  private static final Pattern LIBRARY = Pattern.compile("(java|jdk|com\\.google\\.common)\\..*");

  /** The runs in which another thread was seen in a timed join. A fast replay may show none. */
  private static final Map<String, Boolean> NESTED =
      CacheBuilder.newBuilder().maximumSize(10_000).<String, Boolean>build().asMap();

  final long begunMillis = Threads.millis();

  /** The threads, apart from the handler's own, that a sample has found in a timed join. */
  final Set<Thread> joiners = new HashSet<>();

  private final Invocation live;
  private final Set<String> names = new HashSet<>();

  /** Where the last sample found the thread in a timed join. */
  private List<StackTraceElement> place = List.of();

  private Object blocker;
  private long deliveredMillis = -Threads.FOREVER;
  private long pauseEndMillis = -Threads.FOREVER;
  private int position;

  /** The position at which a join has expired since the thread's last operation, or -1. */
  private int expiredAt = -1;

  /** The same with less certainty, because the thread has only gone on to another future. */
  private int movedAt = -1;

  /** For how long the replay had stood still at that point. */
  private long movedAfterMillis;

  /** An entry that was delayed so much since the last operation of the handler's thread. */
  private Optional<RecordedEffect> delayed = Optional.empty();

  /** The replay continues although a timeout may have expired in it. */
  private boolean isDoubtful;

  /** The handler's thread was in a timed join when a recorded outcome was delivered. */
  private boolean hasTimedJoin;

  /** A sample has found it in one. */
  boolean wasSeen;

  TimedJoins(Invocation live) {
    this.live = live;
  }

  /** Samples until the replay has caught up. */
  void watch() {
    Threads.after(
        SAMPLE_MILLIS,
        live.scheduler.closed,
        () -> {
          synchronized (live.lock) {
            if (!live.root.closed && (!live.loaded || position < live.history.lastThreadOutcome)) {
              sampleParents();
              moveTo(sample());
              watch();
            }
          }
        });
  }

  private void sampleParents() {
    for (Thread parent : List.copyOf(live.substitutions.parents)) {
      if (!joiners.contains(parent) && !placeOf(parent).isEmpty()) {
        joiners.add(parent);
        NESTED.put(live.localId(), true);
      }
    }
  }

  /** Whether the calling thread, which is not the handler's own, may have had a timeout. */
  boolean hasJoined() {
    return NESTED.containsKey(live.localId())
        && live.substitutions.parents.contains(Thread.currentThread());
  }

  private List<StackTraceElement> sample() {
    Thread main = live.root.main;
    return live.loaded && !live.root.activity.isOutside(main) ? List.of() : placeOf(main);
  }

  private static List<StackTraceElement> placeOf(Thread thread) {
    if (!Activity.isInTimedJoin(thread)) {
      return List.of();
    }
    List<StackTraceElement> stack = List.of(thread.getStackTrace());
    boolean own =
        stack.stream()
            .map(StackTraceElement::getClassName)
            .dropWhile(LIBRARY.asMatchPredicate())
            .limit(1)
            .noneMatch(ThreadScope.SDK.asMatchPredicate());
    boolean closing = stack.stream().anyMatch(frame -> frame.getMethodName().equals("close"));
    // The thread may have continued since its state was read.
    boolean timed = stack.stream().anyMatch(frame -> frame.getMethodName().equals("parkNanos"));
    return own && timed && !closing ? stack : List.of();
  }

  private void moveTo(List<StackTraceElement> next) {
    Object awaited =
        next.isEmpty()
            ? null
            : Optional.ofNullable(LockSupport.getBlocker(live.root.main)).orElse(blocker);
    boolean hasLeft = !place.equals(next);
    if (mayHaveExpired() && (hasLeft || !Objects.equals(awaited, blocker)) && isQuiet()) {
      movedAfterMillis = movedAt < 0 ? quietMillis() : movedAfterMillis;
      movedAt = movedAt < 0 ? position : movedAt;
      expiredAt = hasLeft && expiredAt < 0 ? position : expiredAt;
    }
    wasSeen |= !next.isEmpty();
    place = next;
    blocker = awaited;
  }

  private boolean isQuiet() {
    return Threads.millis() - deliveredMillis > REACTION_MILLIS;
  }

  private long quietMillis() {
    return Threads.millis() - Math.max(begunMillis, deliveredMillis);
  }

  /** Whether the replay has stood still until just now, as it does while timeouts run. */
  boolean hasJustPaused() {
    return Threads.millis() - pauseEndMillis < PROMPT_MILLIS_MAX;
  }

  private boolean mayHaveExpired() {
    return !place.isEmpty()
        && !(blocker instanceof Future<?> future && future.isDone() && !future.isCancelled());
  }

  /** Whether a timeout may have ended otherwise in this replay than in an earlier pass. */
  boolean mayDiffer() {
    return isDoubtful
        || (live.history.begunIn("").stream().anyMatch(each -> beganAfter(each, 0))
            && (hasTimedJoin || TimerChoices.hasHiddenTimer()));
  }

  /** Whether a timeout of this length may have expired before a thread began the entry. */
  private static boolean beganAfter(RecordedEffect entry, long millis) {
    long promptMillis = Math.max(PROMPT_MILLIS_MAX, millis - PROMPT_MILLIS_MAX);
    return entry.getOrigin().getSite() != 0 && entry.getOrigin().getLagMillis() > promptMillis;
  }

  void threadBegan(RecordedEffect entry, long lagMillis) {
    if (lagMillis > entry.getOrigin().getLagMillis() + DELAY_MILLIS_MAX) {
      delayed = Optional.of(entry);
    }
  }

  void delivered(Operation operation, int position) {
    hasTimedJoin =
        hasTimedJoin || (position <= live.history.lastThreadOutcome && !sample().isEmpty());
    if (!place.isEmpty()) {
      moveTo(sample());
    }
    this.position = position;
    if (operation.origin.getSite() != 0 && quietMillis() > PROMPT_MILLIS_MAX) {
      pauseEndMillis = Threads.millis();
    }
    deliveredMillis = Threads.millis();
  }

  /** Whether the history must not record this expiry, because it contradicts a later entry. */
  boolean hasExpiredEarly() {
    return movedAt >= 0 && missed(movedAt, "").isPresent();
  }

  /** Returns what ends the attempt. The key is that of the thread's next operation, or empty. */
  Optional<RuntimeException> check(String key, boolean acts) {
    if (live.history.lastThreadOutcome == 0) {
      return Optional.empty();
    }
    // A further wait may have begun and expired since the last sample.
    boolean waited = acts ? !place.isEmpty() : mayHaveExpired();
    moveTo(List.of());
    int expired = expiredAt;
    int moved = movedAt;
    long timeoutMillis = moved < 0 ? quietMillis() : movedAfterMillis;
    Optional<RecordedEffect> slow = delayed;
    expiredAt = -1;
    movedAt = -1;
    delayed = Optional.empty();
    Optional<RecordedEffect> recorded = live.history.find(key);
    boolean polls =
        !names.add(Keys.withoutDigits(key))
            && recorded.filter(each -> !each.getOrigin().getAfterThreads()).isPresent();
    if (polls) {
      return Optional.empty();
    }
    Optional<RecordedEffect> missed =
        waited || expired >= 0
            ? missed(position, key).filter(each -> recorded.isEmpty() || isHeldUp(each))
            : Optional.empty();
    if (missed.isEmpty() && recorded.isEmpty()) {
      missed = missedWithoutRecord(expired, key);
    }
    boolean isSuspected = missed.isEmpty();
    // A new JVM can be too slow for a timeout just once, so a suspicion is worth another replay.
    missed = missed.or(() -> missedWithoutRecord(moved, key)).or(() -> missedByFallback(key));
    if (missed.isEmpty()) {
      return slow.filter(each -> TimerChoices.hasHiddenTimer())
          .flatMap(each -> reject(each, false));
    }
    RecordedEffect late = missed.get();
    return reject(late, isSuspected ? !beganAfter(late, timeoutMillis) : expired >= 0);
  }

  private Optional<RuntimeException> reject(RecordedEffect missed, boolean isCertain) {
    String problem = describe(missed);
    Optional<RuntimeException> again = live.nextReplay(problem);
    if (again.isPresent() || isCertain) {
      return again.or(() -> Optional.of(new FinalFailure(problem)));
    }
    if (!isDoubtful) {
      Invocation.LOG.log(
          Level.WARNING, "run " + live.history.runId + " continues although " + problem);
    }
    isDoubtful = true;
    return Optional.empty();
  }

  private Optional<RecordedEffect> missedWithoutRecord(int expired, String key) {
    return expired < 0
        ? Optional.empty()
        : missed(expired, key)
            .filter(each -> live.history.find(ExpiredWaits.key(each.getKey())).isEmpty());
  }

  /** No thread waits for the timer of {@code completeOnTimeout}, so no sample shows it. */
  private Optional<RecordedEffect> missedByFallback(String key) {
    boolean isAhead =
        live.history
            .find(key)
            .filter(each -> each.getOrigin().getTurn() > position + 1)
            .isPresent();
    return isAhead && quietMillis() > REACTION_MILLIS && TimerChoices.hasHiddenTimer()
        ? missed(position, key).filter(this::isHeldUp)
        : Optional.empty();
  }

  private boolean isHeldUp(RecordedEffect outcome) {
    return !live.history.reached.contains(outcome.getKey())
        || live.root.queue().missingTurn() <= outcome.getOutcome();
  }

  /** Returns a later outcome of another thread that came before the handler's next entry. */
  private Optional<RecordedEffect> missed(int after, String key) {
    List<RecordedEffect> entries =
        live.history.begunIn("").stream()
            .filter(each -> each.getOrigin().getInsertedAt() == 0)
            .toList();
    int turn =
        entries.stream()
            .filter(each -> each.getOrigin().getSite() == 0 && each.getOrigin().getTurn() > after)
            .filter(
                each -> each.getKey().equals(key) || !live.history.reached.contains(each.getKey()))
            .mapToInt(each -> each.getOrigin().getTurn())
            .findFirst()
            .orElse(0);
    return entries.stream()
        .filter(each -> each.getOrigin().getSite() != 0)
        .filter(each -> after < each.getOutcome() && each.getOutcome() < turn)
        .min(Comparator.comparingInt(RecordedEffect::getOutcome));
  }

  private static String describe(RecordedEffect missed) {
    return "a timeout expired in a replay before the recorded '"
        + missed.getKey()
        + "'. Move slow work and a limiter's permit into the step or effect, or resume the run"
        + " when the limiter is free";
  }
}
