package io.caxton.client.agent.effect;

import io.caxton.v1.EffectState;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes work that merely continued after another thread's failure: other conversations, and
 * other items of a batch. A resume would take it for an undo. Callers hold the invocation's lock.
 */
final class Bystanders {
  private final Invocation live;

  /** The key of the call that began each adapter call's conversation. */
  private final Map<String, String> conversations = new HashMap<>();

  /** By thread id. A pool's thread returns to its first site when it takes the next item. */
  private final Map<Long, Integer> firstSites = new HashMap<>();

  private final Map<Long, String> lastFailures = new HashMap<>();
  private final Set<String> caught = new HashSet<>();

  /** Where the handler's thread was at each outcome, from the first failure on. */
  private final Map<String, Integer> handlerPlaces = new HashMap<>();

  private boolean hasFailure;
  private boolean hasDelegated;

  Bystanders(Invocation live) {
    this.live = live;
  }

  void follows(String key, String earlier) {
    conversations.put(key, conversation(earlier));
  }

  /** The history of this invocation lacks the groups that it creates. */
  void delegating() {
    hasDelegated |= hasFailure && live.keySpace().isRoot();
  }

  private String conversation(String key) {
    return conversations.getOrDefault(key, key);
  }

  void began(Operation operation) {
    int site = operation.origin.getSite();
    if (site != 0 && operation.scope.isRoot()) {
      long thread = Thread.currentThread().threadId();
      int first = firstSites.computeIfAbsent(thread, unused -> site);
      String failure = lastFailures.remove(thread);
      if (failure != null && site != first) {
        caught.add(failure);
      }
    }
  }

  void ended(Operation operation) {
    if (!operation.scope.isRoot()) {
      return;
    }
    if (operation.outcome.getState() == EffectState.EFFECT_STATE_FAILED) {
      hasFailure = true;
      lastFailures.put(Thread.currentThread().threadId(), operation.key);
    }
    if (hasFailure && operation.origin.getSite() != 0 && !live.unwinding.isDone()) {
      List<StackTraceElement> frames = List.of(live.root.main.getStackTrace());
      // Closing an executor runs the items that were submitted before the failure.
      if (frames.stream().noneMatch(frame -> frame.getMethodName().equals("awaitTermination"))) {
        handlerPlaces.put(
            operation.key,
            frames.stream()
                .filter(frame -> !"java.base".equals(frame.getModuleName()))
                .toList()
                .hashCode());
      }
    }
  }

  /** Whether entries followed this failure, and none of them was a reaction to it. */
  boolean onlyTheyFollowed(String key) {
    Map<String, RecordedEffect> entries = live.history.entries;
    RecordedEffect failure = entries.get(key);
    if (failure == null || failure.getOutcome() == 0 || caught.contains(key) || hasDelegated) {
      return false;
    }
    Set<String> batches =
        entries.values().stream()
            .filter(entry -> entry.getOrigin().getSite() != 0 && !isAfter(entry, failure))
            .map(Bystanders::batch)
            .collect(Collectors.toSet());
    List<RecordedEffect> later =
        Stream.concat(
                entries.values().stream(),
                live.history.derived.values().stream().flatMap(List::stream))
            .filter(entry -> isAfter(entry, failure) && !entry.getKey().contains(Keys.RETRY))
            .map(entry -> entries.getOrDefault(conversation(outermost(entry)), entry))
            .toList();
    return !later.isEmpty()
        && later.stream()
            .allMatch(
                start ->
                    isAfter(start, failure)
                        ? batches.contains(batch(start)) && isSameRound(start, failure)
                        : !start.getKey().equals(conversation(key)));
  }

  /** A handler that waits elsewhere may have caught the failure and reused the batch's code. */
  private boolean isSameRound(RecordedEffect item, RecordedEffect failure) {
    Integer place = handlerPlaces.get(item.getKey());
    return failure.getOrigin().getSite() != 0
        && (place == null || place.equals(handlerPlaces.get(failure.getKey())));
  }

  private String outermost(RecordedEffect entry) {
    int length = entry.getOrigin().getScopeLength();
    return length == 0
        ? entry.getKey()
        : live.history
            .find(entry.getKey().substring(0, length - 1))
            .map(this::outermost)
            .orElse(entry.getKey());
  }

  private static String batch(RecordedEffect entry) {
    return entry.getOrigin().getSite() + " " + Keys.withoutDigits(entry.getKey());
  }

  private static boolean isAfter(RecordedEffect entry, RecordedEffect failure) {
    Origin origin = entry.getOrigin();
    int turn = origin.getScopeLength() == 0 ? origin.getTurn() : origin.getOuterTurn();
    return (turn > 0 && origin.getInsertedAt() == 0)
        ? turn > failure.getOutcome()
        : entry.getBegunPosition() > failure.getEndedPosition();
  }
}
