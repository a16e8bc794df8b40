package io.caxton.client.agent.effect;

import com.google.common.base.Splitter;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Notices a replay in which another thread wins a lock, and acts instead of the recorded one. A
 * thread with a new effect may only have got its permit early, so it is presumed harmless.
 */
final class SubstitutionGuard {
  private static final Splitter WORDS = Splitter.onPattern("[^A-Za-z]").omitEmptyStrings();
  private static final String ADVICE =
      ". The order in which threads get a lock must not decide which effects run. Decide that in"
          + " the handler's own thread"
          + ". If the code has changed, put the change behind run.version";

  private final Invocation live;
  private List<RecordedEffect> unreached;
  private final Map<String, String> presumed = new LinkedHashMap<>();
  private RecordedEffect lastJoin = RecordedEffect.getDefaultInstance();

  SubstitutionGuard(Invocation live) {
    this.live = live;
  }

  private void load() {
    unreached = new ArrayList<>();
    List<RecordedEffect> entries = List.copyOf(live.history.begunIn(""));
    for (int i = 0; i < entries.size(); i++) {
      RecordedEffect entry = entries.get(i);
      if (entry.getKind() == EntryKind.ENTRY_KIND_EFFECT
          || entry.getKind() == EntryKind.ENTRY_KIND_CHILD) {
        unreached.add(entry);
      }
      boolean alone =
          i + 1 == entries.size()
              || entries.get(i + 1).getOrigin().getTurn() > entry.getOrigin().getTurn();
      if (entry.getOrigin().getAfterThreads() && alone) {
        lastJoin = entry;
      }
    }
  }

  /** Rejects a new effect if an earlier pass finished its threads without it. */
  void before(Operation effect) {
    Thread caller = effect.isLocal() ? effect.caller : Thread.currentThread();
    if (effect.origin.getInsertedAt() == 0
        || !effect.scope.isRoot()
        || effect.mayBeNested
        || caller == null
        || caller.equals(live.root.main)) {
      return;
    }
    if (unreached == null) {
      load();
    }
    unreached.removeIf(each -> live.history.reached.contains(each.getKey()));
    List<String> words = outerWords(effect.key);
    for (RecordedEffect recorded : unreached) {
      if (Collections.disjoint(words, outerWords(recorded.getKey()))) {
        continue;
      }
      if (!live.history.reached.contains(lastJoin.getKey())
          && recorded.getOutcome() > 0
          && recorded.getOutcome() < lastJoin.getOrigin().getTurn()) {
        String problem = describe(recorded.getKey(), effect.key) + ADVICE;
        live.replayIfAllowed(live.root, problem);
        throw live.fail(new FinalFailure(problem), live.root);
      }
      if (presumed.isEmpty()) {
        Invocation.LOG.log(
            Level.WARNING,
            "run " + live.history.runId + ": " + describe(recorded.getKey(), effect.key));
      }
      presumed.putIfAbsent(recorded.getKey(), effect.key);
    }
  }

  /** Fails the run if the recorded thread never followed. */
  void atEnd() {
    presumed.forEach(
        (recorded, effect) -> {
          if (!live.history.reached.contains(recorded)) {
            live.scheduler.fail(
                new FinalFailure(
                    describe(recorded, effect)
                        + ", so both calls were made"
                        + ADVICE
                        + ". Redrive the run to accept both"));
          }
        });
  }

  /**
   * One of these names the action in a key such as pay-ann, pay7 or ann/pay. Bare names are alike.
   */
  private static List<String> outerWords(String key) {
    List<String> words = WORDS.splitToList(key);
    return words.isEmpty() || words.contains(key)
        ? List.of("")
        : List.of(words.getFirst(), words.getLast());
  }

  private static String describe(String recorded, String effect) {
    return "a replay began '%s' in place of the recorded '%s'".formatted(effect, recorded);
  }
}
