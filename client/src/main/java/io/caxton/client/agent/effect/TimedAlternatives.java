package io.caxton.client.agent.effect;

import static io.caxton.client.agent.effect.SubstitutionGuard.digits;
import static io.caxton.client.agent.effect.SubstitutionGuard.outerWords;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordedEffect;
import java.util.Optional;

/**
 * Notices a replay in which a thread's own timeout chooses another call for its item, such as
 * fallback-7 in place of pay-7. Java has no hook for the timeout, so the code and a delay imply it.
 */
final class TimedAlternatives {
  private static final Splitter NUMBERS =
      Splitter.on(CharMatcher.inRange('0', '9').negate()).omitEmptyStrings();
  private static final long TIMEOUT_MILLIS_MIN = 250;
  private static final String ADVICE =
      ", which a plain timeout may have chosen. Use the step's timeout in new runs. To finish this"
          + " one, deploy code that makes the recorded choices, and resume it. If the code has"
          + " changed, put the change behind run.version";

  private final Invocation live;

  /** By item, the handler's recorded effects and children, and the steps that contain one. */
  private SetMultimap<String, String> unreached;

  TimedAlternatives(Invocation live) {
    this.live = live;
  }

  /** Returns what is wrong if a call in this new operation of a thread replaces a recorded one. */
  Optional<String> check(Operation outer, Thread caller) {
    if (unreached == null) {
      unreached = HashMultimap.create();
      live.history.entries.values().stream()
          .filter(SubstitutionGuard::acts)
          .map(this::outermostKey)
          .forEach(key -> unreached.put(item(key), key));
    }
    var candidates = unreached.get(item(outer.key));
    candidates.removeIf(live.history.reached::contains);
    return candidates.stream()
        .filter(key -> mayReplace(outer, caller, key))
        .findFirst()
        .map(key -> SubstitutionGuard.describe(key, outer.key) + ADVICE);
  }

  private String outermostKey(RecordedEffect entry) {
    int length = entry.getOrigin().getScopeLength();
    if (length == 0) {
      return entry.getKey();
    }
    String outer = entry.getKey().substring(0, length - 1);
    return live.history.find(outer).map(this::outermostKey).orElse(outer);
  }

  private boolean mayReplace(Operation outer, Thread caller, String key) {
    // An unfinished step has no entry.
    Optional<Origin> before = live.history.find(key).map(RecordedEffect::getOrigin);
    if (!before.map(TimedAlternatives::isExpectedFromThread).orElse(true)
        || !isSameItem(outer, caller, key, before)) {
      return false;
    }
    int lagMillis =
        Math.max(outer.origin.getLagMillis(), before.map(Origin::getLagMillis).orElse(0));
    return live.timedJoins.joiners.contains(caller)
        || ((lagMillis > TIMEOUT_MILLIS_MIN || outer.followsPause)
            && TimerChoices.mayHaveTimeout());
  }

  /** A replay skips what a resume has set aside, and what a finished call's threads have begun. */
  private static boolean isExpectedFromThread(Origin origin) {
    return origin.getSite() != 0 && origin.getTurn() > 0 && origin.getOwner() == 0;
  }

  /** The items of a batch can end alike, as pay-3-2027 and pay-5-2027 or ann/pay and bob/pay do. */
  private boolean isSameItem(Operation outer, Thread caller, String key, Optional<Origin> before) {
    if (digits(key).isEmpty()) {
      return !item(key).isEmpty()
          && before.filter(each -> each.getSite() != outer.origin.getSite()).isPresent();
    }
    return digits(key).equals(digits(outer.key))
        || live.substitutions.parents.contains(caller)
        || (outer.origin.getInsertedAt() > 0
            && live.history.find(key).filter(live.substitutions::precedesJoin).isPresent());
  }

  /** Returns the last number in a key, or else its last word. A bare name has no item. */
  private static String item(String key) {
    return Iterables.getLast(NUMBERS.split(key), outerWords(key).getLast());
  }
}
