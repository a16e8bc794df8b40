package io.caxton.state.run;

import io.caxton.state.run.HistoryOutline.Item;
import io.caxton.text.Envelope;
import io.caxton.v1.EffectState;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.FailedEntry;
import io.caxton.v1.RecordedEffect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which recorded failures a resume retries. The failure that ended the run is retried
 * unless the handler has acted on it, as by undoing earlier work. Any other failure is retried only
 * if nothing followed it.
 */
final class RepairPlan {
  /** Finds the key in a failure's text, for workers that do not report it separately. */
  private static final Pattern NAMED_KEY =
      Pattern.compile("'([^' ]+)' failed|child run [0-9a-fx]+/([^ ]+) failed");

  /** What an entry's key is followed by in the report of a call that a replay left out. */
  private static final String OMISSION = "/:o";

  enum Verdict {
    RETRY,
    REPEAT_STEP,
    WAIT_AGAIN,
    UNKNOWN,
    KEEP_HANDLED,
    KEEP_ACTED_ON,
    KEEP_DELETED,
    KEEP_CANCELLED
  }

  /** {@code because} is the key of the later entry for which a failure is kept. */
  record Decision(RecordedEffect entry, Verdict verdict, String because) {}

  final Map<String, Decision> decisions = new LinkedHashMap<>();

  /** The entries that a replay may no longer reach, and must not wait for. */
  final List<RecordedEffect> followers = new ArrayList<>();

  /** For the preview of a handled or forced failure, the last call that acted after it began. */
  final Map<String, String> fallbacks = new HashMap<>();

  private final HistoryOutline outline;
  private final NavigableMap<String, Long> reported;
  private final Map<String, String> readers = new HashMap<>();
  private final List<String> forced;
  private final Predicate<String> hasChild;

  RepairPlan(
      HistoryOutline outline, FailedAttempt last, List<String> forced, Predicate<String> hasChild) {
    this.outline = outline;
    this.forced = forced;
    this.hasChild = hasChild;
    reported = new TreeMap<>(fatal(last));
    last.getEntriesList().stream()
        .filter(FailedEntry::getUnread)
        .forEachOrdered(entry -> readers.put(entry.getKey(), entry.getReader()));
    plan("", reported);
  }

  /**
   * The keys of the failures that ended the handler, each with the outcome after which it read
   * them.
   */
  static Map<String, Long> fatal(FailedAttempt last) {
    List<FailedEntry> raised =
        last.getEntriesList().stream().filter(entry -> !entry.getUnread()).toList();
    Map<String, Long> fatal = raised.isEmpty() ? namedIn(last.getMessage()) : new LinkedHashMap<>();
    raised.forEach(
        entry -> fatal.put(entry.getKey(), entry.getSeen() > 0 ? entry.getSeen() : Long.MIN_VALUE));
    return fatal;
  }

  static boolean matches(List<String> patterns, String key) {
    return patterns.stream()
        .anyMatch(
            pattern ->
                pattern.endsWith("*")
                    ? key.startsWith(pattern.substring(0, pattern.length() - 1))
                    : key.equals(pattern));
  }

  boolean isForced(String key) {
    return matches(forced, key);
  }

  boolean retries(String key) {
    return decisions.containsKey(key) && decisions.get(key).verdict() == Verdict.RETRY;
  }

  private static Map<String, Long> namedIn(String failure) {
    Matcher named = NAMED_KEY.matcher(failure);
    return named.find()
        ? Map.of(Objects.requireNonNullElse(named.group(1), named.group(2)), Long.MIN_VALUE)
        : Map.of();
  }

  private void plan(String scope, Map<String, Long> fatal) {
    List<Item> items = outline.in(scope);
    List<Item> batches = new ArrayList<>();
    long from = Long.MAX_VALUE;
    for (Item item : items) {
      // A payload that the handler rejected is dropped only on request, because new code may accept
      // it.
      boolean failedSignal =
          item.is(EntryKind.ENTRY_KIND_SIGNAL)
              && (item.entry().getTimedOut()
                  || (fatal.containsKey(item.key()) && matches(forced, item.key())));
      if (!isFailure(item.entry()) && !failedSignal) {
        if (fatal.containsKey(item.key()) && Entries.isSettled(item.entry())) {
          decide(item, Verdict.KEEP_CANCELLED, "");
        }
        continue;
      }
      long read = Math.max(item.rank(), fatal.getOrDefault(item.key(), Long.MIN_VALUE));
      if (wasNeverObserved(item.entry())) {
        decide(item, Verdict.RETRY, "");
      } else if (item.entry().getKind() == EntryKind.ENTRY_KIND_CHILD
          && !hasChild.test(item.entry().getChildId())) {
        decide(item, Verdict.KEEP_DELETED, "");
      } else if (matches(forced, item.key())) {
        decide(item, Verdict.RETRY, "");
        from = Math.min(from, read);
      } else if (fatal.containsKey(item.key()) && planFatal(item, read, items, batches)) {
        from = Math.min(from, read);
      } else if (failedSignal && fatal.isEmpty() && item.equals(items.getLast())) {
        // Java returns a timeout instead of raising it.
        decide(item, Verdict.KEEP_CANCELLED, "");
      }
    }
    from = Math.min(from, planOthers(items, batches, fatal.keySet()));
    from = Math.min(from, planUnread(items, fatal.keySet()));
    int insertedRetry =
        items.stream()
            .filter(item -> item.isInserted() && retries(item.key()))
            .mapToInt(Item::turn)
            .min()
            .orElse(Integer.MAX_VALUE);
    for (Item item : items) {
      // What new code has added before the failure was only recorded after it.
      boolean precedes = item.isInserted() && item.turn() <= from && item.turn() < insertedRetry;
      if (item.seen() >= from && !precedes && item.turn() > 0 && !item.key().endsWith(OMISSION)) {
        followers.add(item.entry());
      }
      // A resumed child runs even if the replay takes another branch, so it must be raised first.
      if (item.is(EntryKind.ENTRY_KIND_CHILD)
          && retries(item.key())
          && !matches(forced, item.key())
          && (item.seen() >= from
              || (item.entry().getOrigin().getRepaired() && !fatal.containsKey(item.key())))) {
        decide(item, Verdict.KEEP_HANDLED, item.key());
      }
      boolean unknown = Entries.isCall(item.entry()) && !Entries.isSettled(item.entry());
      if (unknown) {
        decide(item, Verdict.UNKNOWN, "");
      }
      if (unknown || retries(item.key())) {
        Map<String, Long> inside = new TreeMap<>(namedIn(item.entry().getFailure()));
        // '0' follows '/', so these are the keys that are nested in the entry.
        inside.putAll(reported.subMap(item.key() + '/', item.key() + '0'));
        plan(item.key() + '/', inside);
      }
    }
  }

  /** Returns whether the failure is retried. The handler read it after the outcome {@code read}. */
  private boolean planFatal(Item failure, long read, List<Item> items, List<Item> batches) {
    boolean concurrent =
        items.stream()
            .anyMatch(
                other ->
                    !other.key().equals(failure.key())
                        && other.seen() < failure.rank()
                        && failure.seen() < other.rank()
                        && (Entries.isCall(other.entry())
                            || other.entry().getKind() == EntryKind.ENTRY_KIND_CHILD));
    Set<String> earlier =
        items.stream()
            .filter(other -> other.seen() < read)
            .map(Item::shape)
            .collect(Collectors.toSet());
    List<Item> later = items.stream().filter(other -> other.seen() >= read).toList();
    List<String> numbers = failure.numbers();
    Map<Integer, Item> earlierBySite = new HashMap<>();
    items.stream()
        .filter(other -> other.seen() < read)
        .forEachOrdered(other -> earlierBySite.put(other.site(), other));
    NavigableMap<Long, Long> lastRankBegunBy =
        new TreeMap<>(Map.of(Long.MIN_VALUE, Long.MIN_VALUE));
    items.stream()
        .filter(other -> Entries.isCall(other.entry()) || other.is(EntryKind.ENTRY_KIND_CHILD))
        .sorted(Comparator.comparingLong(Item::seen))
        .forEachOrdered(
            other ->
                lastRankBegunBy.put(
                    other.seen(), Math.max(other.rank(), lastRankBegunBy.lastEntry().getValue())));
    // A failure frees a permit or a thread, with which a concurrent batch takes its next item while
    // others are in flight.
    Predicate<Item> nextItem =
        other ->
            concurrent
                && other.entry().getTruncated()
                && lastRankBegunBy.lowerEntry(other.seen()).getValue() > other.seen()
                && earlierBySite.containsKey(other.site())
                && (other.isBatchedWith(earlierBySite.get(other.site()))
                    || (other.isBatchedWith(other) && earlier.contains(other.shape())))
                && (numbers.isEmpty()
                    ? other.isBatchedWith(failure)
                    : !other.numbers().equals(numbers));
    List<Item> cancelled =
        items.stream()
            .filter(
                other ->
                    other.entry().getCancelled()
                        && other.rank() > read
                        && other.seen() < read
                        && other.entry().getKind() != EntryKind.ENTRY_KIND_CLEANUP)
            .toList();
    Optional<Item> reaction =
        Stream.concat(
                later.stream()
                    .filter(other -> !other.isPredetermined())
                    .filter(outline::hasActed)
                    .filter(nextItem.negate()),
                cancelled.stream().filter(other -> !other.entry().getChildId().isEmpty()))
            .findFirst();
    if (reaction.isPresent()) {
      decide(failure, Verdict.KEEP_ACTED_ON, reaction.get().key());
      return false;
    }
    decide(failure, Verdict.RETRY, "");
    cancelled.forEach(wait -> decide(wait, Verdict.WAIT_AGAIN, failure.key()));
    if (concurrent) {
      batches.add(failure);
    }
    // Another branch's step is no reaction, and must not be paid for again.
    boolean alone =
        items.stream()
            .noneMatch(
                other ->
                    other.seen() < read
                        && read < other.rank()
                        && Entries.isSettled(other.entry())
                        && !other.entry().getCancelled());
    if (alone && later.stream().noneMatch(outline::hasActed)) {
      later.stream()
          .filter(
              other ->
                  other.entry().getKind() == EntryKind.ENTRY_KIND_STEP
                      && other.entry().getState() == EffectState.EFFECT_STATE_DONE
                      && other.site() == 0
                      && !earlier.contains(other.shape())
                      && other.entry().getOrigin().getScopeLength()
                          == failure.entry().getOrigin().getScopeLength())
          .forEachOrdered(step -> decide(step, Verdict.REPEAT_STEP, failure.key()));
    }
    return true;
  }

  /** Returns the rank of the first failure that is retried. */
  private long planOthers(List<Item> items, List<Item> batches, Set<String> fatal) {
    Comparator<Item> order = Comparator.comparingLong(Item::seen);
    Predicate<Item> inBatch =
        item ->
            isFailure(item.entry())
                && batches.stream()
                    .anyMatch(
                        other -> item.shape().equals(other.shape()) || item.isBatchedWith(other));
    // A retry loop may sleep once more before it gives up with an exception of its own.
    List<Item> reactions =
        items.stream()
            .filter(this::mayBeReaction)
            .filter(item -> !fatal.isEmpty() || !item.is(EntryKind.ENTRY_KIND_SLEEP))
            .toList();
    Optional<Item> last = reactions.stream().max(order);
    // A later call that has succeeded may be a fallback, even if its key looks like the next
    // item's.
    Optional<Item> lastBeyondBatch =
        reactions.stream().filter(item -> !inBatch.test(item) || outline.hasActed(item)).max(order);
    // The handler may also have given up on a call before it failed.
    Optional<Item> lastAction =
        reactions.stream()
            .filter(item -> !isFailure(item.entry()) && outline.hasActed(item))
            .max(order);
    Optional<Item> lastFatal =
        reactions.stream().filter(item -> fatal.contains(item.key())).max(order);
    Optional<Item> lastRace = lastRace(items);
    long first = Long.MAX_VALUE;
    for (Item failure : items) {
      if (isFailure(failure.entry())
          && (isForced(failure.key()) || !decisions.containsKey(failure.key()))) {
        lastAction
            .filter(other -> other.seen() > failure.seen())
            .ifPresent(other -> fallbacks.put(failure.key(), other.key()));
      }
      if (isFailure(failure.entry()) && !decisions.containsKey(failure.key())) {
        boolean batched = inBatch.test(failure);
        Optional<Item> later =
            (batched ? lastBeyondBatch : last)
                .filter(other -> other.seen() >= failure.rank())
                .or(() -> lastAction.filter(other -> other.seen() > failure.seen()))
                .or(() -> lastFatal.filter(other -> !batched && other.seen() > failure.seen()))
                .or(
                    () ->
                        lastRace.filter(
                            other ->
                                !batched
                                    && failure.seen() < other.rank()
                                    && other.rank() < failure.rank()));
        decide(
            failure,
            later.isPresent() ? Verdict.KEEP_HANDLED : Verdict.RETRY,
            later.map(Item::key).orElse(""));
        first = later.isPresent() ? first : Math.min(first, failure.rank());
      }
    }
    return first;
  }

  /** Retries the failures that no model has read, and returns the rank of the first. */
  private long planUnread(List<Item> items, Set<String> fatal) {
    long first = Long.MAX_VALUE;
    if (items.stream().anyMatch(item -> fatal.contains(item.key()) && isKept(item))) {
      return first;
    }
    Set<String> kept =
        items.stream().filter(this::isKept).map(Item::key).collect(Collectors.toSet());
    long race = lastRace(items).map(Item::rank).orElse(Long.MIN_VALUE);
    List<Item> unread =
        items.stream()
            .filter(
                item ->
                    readers.containsKey(item.key())
                        && item.is(EntryKind.ENTRY_KIND_EFFECT)
                        && isFailure(item.entry()))
            .toList();
    // A reader may be unread itself, so each round can free further failures.
    for (int round = 0; round < unread.size(); round++) {
      for (Item item : unread) {
        String reader = readers.get(item.key());
        // The handler may have given up on an agent whose model has not failed.
        if (retries(reader) || (!kept.contains(reader) && fatal.isEmpty() && race <= item.seen())) {
          decide(item, Verdict.RETRY, "");
          first = Math.min(first, item.rank());
        }
      }
    }
    return first;
  }

  private static Optional<Item> lastRace(List<Item> items) {
    return items.stream()
        .filter(
            item ->
                item.entry().getState() == EffectState.EFFECT_STATE_DONE
                    && (item.is(EntryKind.ENTRY_KIND_SLEEP) || item.is(EntryKind.ENTRY_KIND_ANY)))
        .max(Comparator.comparingLong(Item::rank));
  }

  private boolean isKept(Item item) {
    return decisions.containsKey(item.key())
        ? !retries(item.key())
        : item.entry().getState() == EffectState.EFFECT_STATE_DONE;
  }

  private boolean mayBeReaction(Item item) {
    RecordedEffect entry = item.entry();
    boolean discarded =
        entry.getKind() == EntryKind.ENTRY_KIND_STEP
            && entry.getState() == EffectState.EFFECT_STATE_FAILED
            && entry.getFailure().isEmpty();
    boolean repeated =
        decisions.containsKey(item.key())
            && decisions.get(item.key()).verdict() == Verdict.REPEAT_STEP;
    return !Entries.isJoin(entry)
        && !discarded
        && !repeated
        && (!item.isPredetermined() || isFailure(entry));
  }

  private static boolean isFailure(RecordedEffect entry) {
    return entry.getState() == EffectState.EFFECT_STATE_FAILED
        && !entry.getCancelled()
        && !entry.getFailure().isEmpty()
        && !entry.getFailure().equals("cancelled by the handler")
        && (Entries.isCall(entry) || entry.getKind() == EntryKind.ENTRY_KIND_CHILD);
  }

  /** The SDKs end the attempt instead of passing these failures to the handler. */
  private static boolean wasNeverObserved(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_STEP
        && (entry.getKey().endsWith(OMISSION)
            || Envelope.readable(entry.getFailure())
                .startsWith("the call was made, but its result is unusable"));
  }

  private void decide(Item item, Verdict verdict, String because) {
    decisions.put(item.key(), new Decision(item.entry(), verdict, because));
  }
}
