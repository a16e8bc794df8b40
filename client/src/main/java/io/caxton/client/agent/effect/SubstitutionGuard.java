package io.caxton.client.agent.effect;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Notices a replay in which another thread wins a lock, and acts instead of the recorded one. A
 * thread with a new effect may only have got its permit early, so it is presumed harmless.
 */
final class SubstitutionGuard {
  private static final Pattern ITEM = Pattern.compile("[-_.:][^-_.:]*(\\d.*)?$|\\d");
  private static final String ADVICE =
      ". The order in which threads get a lock must not decide which effects run. Decide that in"
          + " the handler's own thread";

  private final Invocation live;
  private final ListMultimap<String, RecordedEffect> unreached = ArrayListMultimap.create();
  private final Map<String, String> presumed = new LinkedHashMap<>();
  private RecordedEffect lastJoin = RecordedEffect.getDefaultInstance();

  SubstitutionGuard(Invocation live) {
    this.live = live;
  }

  void load() {
    List<RecordedEffect> entries = List.copyOf(live.history.begunIn(""));
    for (int i = 0; i < entries.size(); i++) {
      RecordedEffect entry = entries.get(i);
      if (entry.getKind() == EntryKind.ENTRY_KIND_EFFECT) {
        unreached.put(family(entry.getKey()), entry);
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
    if (!effect.scope.isRoot()
        || effect.mayBeNested
        || effect.caller == null
        || effect.caller.equals(live.root.main)) {
      return;
    }
    List<RecordedEffect> siblings = unreached.get(family(effect.key));
    siblings.removeIf(each -> live.history.reached.contains(each.getKey()));
    for (RecordedEffect recorded : siblings) {
      if (recorded.getOrigin().getTurn() > effect.origin.getTurn()) {
        break;
      }
      if (!live.history.reached.contains(lastJoin.getKey())
          && recorded.getOutcome() > 0
          && recorded.getOutcome() < lastJoin.getOrigin().getTurn()) {
        String problem = describe(recorded.getKey(), effect.key) + ADVICE;
        live.replayIfAllowed(live.root, problem);
        throw new FinalFailure(problem);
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

  /** Removes the item from a key such as pay-ann, pay7 or 7/pay. */
  private static String family(String key) {
    return ITEM.matcher(key.substring(key.lastIndexOf('/') + 1)).replaceAll("");
  }

  private static String describe(String recorded, String effect) {
    return "a replay began effect '%s' in place of the recorded '%s'".formatted(effect, recorded);
  }
}
