package io.caxton.client.agent.effect;

import com.google.common.base.Splitter;
import io.caxton.client.agent.FinalFailure;
import io.caxton.v1.EntryKind;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Notices a replay in which another thread wins a lock, and acts instead of the recorded one. A
 * thread with a new effect may only have got its permit early, so it is presumed harmless.
 */
final class SubstitutionGuard {
  private static final Splitter WORDS = Splitter.onPattern("[^A-Za-z]").omitEmptyStrings();
  private static final String REPORT = "/:o";
  private static final String ADVICE =
      ". The order in which threads get a lock must not decide which effects run. Decide that in"
          + " the handler's own thread"
          + ". If the code has changed, put the change behind run.version";

  private final Invocation live;
  private final TimedAlternatives alternatives;
  private List<RecordedEffect> unreached;

  /** The recorded effects that threads began, by their outer words. */
  private final Map<String, String> begun = new HashMap<>();

  /** The same for the inserted effects. */
  private final Map<String, String> inserted = new HashMap<>();

  /** The effects that began before their recorded turn, by their action. */
  private final Map<String, String> early = new HashMap<>();

  /** The threads, apart from the handler's own, that have created further ones. */
  final Set<Thread> parents =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private final Set<Thread> threads = new HashSet<>();
  private RecordedEffect lastJoin = RecordedEffect.getDefaultInstance();

  SubstitutionGuard(Invocation live) {
    this.live = live;
    alternatives = new TimedAlternatives(live);
  }

  private void load() {
    unreached = new ArrayList<>();
    List<RecordedEffect> entries = List.copyOf(live.history.begunIn(""));
    for (int i = 0; i < entries.size(); i++) {
      RecordedEffect entry = entries.get(i);
      if (acts(entry)) {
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

  static boolean acts(RecordedEffect entry) {
    return entry.getKind() == EntryKind.ENTRY_KIND_EFFECT
        || entry.getKind() == EntryKind.ENTRY_KIND_CHILD;
  }

  private void update() {
    if (unreached == null) {
      load();
    }
    unreached.removeIf(each -> live.history.reached.contains(each.getKey()));
  }

  private boolean isOnSideThread(Operation operation, Thread caller) {
    return operation.scope.isRoot()
        && !operation.mayBeNested
        && caller != null
        && !caller.equals(live.root.main);
  }

  void began(Operation operation) {
    String key = operation.key;
    RecordedEffect recorded = live.history.entries.get(key);
    if (recorded == null || !acts(recorded) || !isOnSideThread(operation, Thread.currentThread())) {
      return;
    }
    threads.add(Thread.currentThread());
    outerWords(key).forEach(word -> begun.put(word, key));
    int turn = operation.origin.getTurn();
    if (recorded.getOrigin().getInsertedAt() > 0) {
      outerWords(key).forEach(word -> inserted.put(word, key));
    } else if (turn > 0 && turn < recorded.getOrigin().getTurn()) {
      early.put(action(key), key);
    }
  }

  /** Virtual threads that still queue for a permit are out of sight, unlike those of a pool. */
  private boolean haveThreadsEnded() {
    if (threads.isEmpty() || threads.stream().anyMatch(Thread::isAlive)) {
      return false;
    }
    update();
    return live.history.reached.contains(lastJoin.getKey())
        || threads.stream().noneMatch(Thread::isVirtual);
  }

  /** Rejects a new effect if an earlier pass finished its threads without it. */
  void before(Operation effect) {
    if (effect.scope.isRoot() && effect.origin.getAfterThreads() && haveThreadsEnded()) {
      afterThreads(effect.origin.getTurn());
      live.check(live.root);
    }
    checkTimeout(effect);
    Thread caller = caller(effect);
    if (isOnSideThread(effect, caller) && parents.contains(caller)) {
      checkJoin(effect);
    }
    if (effect.origin.getInsertedAt() == 0 || !isOnSideThread(effect, caller)) {
      return;
    }
    threads.add(caller);
    update();
    List<String> words = outerWords(effect.key);
    for (RecordedEffect recorded : unreached) {
      if (recorded.getOrigin().getSite() == 0
          || Collections.disjoint(words, outerWords(recorded.getKey()))) {
        continue;
      }
      if (precedesJoin(recorded)) {
        String problem = describe(recorded.getKey(), effect.key) + ADVICE;
        live.root.queue().expected.passed.reject(live.root, new FinalFailure(problem));
      }
      if (inserted.isEmpty()) {
        Invocation.LOG.log(
            Level.WARNING,
            "run " + live.history.runId + ": " + describe(recorded.getKey(), effect.key));
      }
      words.forEach(word -> inserted.put(word, effect.key));
    }
  }

  /** Whether an earlier pass finished its threads after this entry, and the replay has not. */
  boolean precedesJoin(RecordedEffect recorded) {
    return !live.history.reached.contains(lastJoin.getKey())
        && recorded.getOutcome() > 0
        && recorded.getOutcome() < lastJoin.getOrigin().getTurn();
  }

  private static Thread caller(Operation operation) {
    return operation.isLocal() ? operation.caller : Thread.currentThread();
  }

  private void checkTimeout(Operation effect) {
    Operation outer = effect.scope.isRoot() ? effect : live.root.outermost(effect);
    Thread caller = caller(outer);
    if (isOnSideThread(outer, caller) && live.history.find(outer.key).isEmpty()) {
      if (unreached == null) {
        load();
      }
      alternatives
          .check(outer, caller)
          .map(FinalFailure::new)
          .ifPresent(failure -> live.root.queue().expected.passed.reject(effect.scope, failure));
    }
  }

  /**
   * A thread that joins others may have got another winner, unless its line of code has caught up.
   */
  private void checkJoin(Operation effect) {
    update();
    for (RecordedEffect recorded : unreached) {
      if (recorded.getOrigin().getSite() == effect.origin.getSite()
          && areAlternatives(recorded.getKey(), effect.key)) {
        live.root
            .queue()
            .expected
            .passed
            .reject(live.root, PassedBranches.replaced(recorded, effect));
      }
    }
  }

  /**
   * Ends the attempt if the finished threads have left out a recorded call. A redrive resets the
   * failures of the entry that reports this, which accepts the omission.
   */
  void afterThreads(int turn) {
    threads.clear();
    if (begun.isEmpty() && inserted.isEmpty()) {
      return;
    }
    update();
    Map<String, String> reports = new LinkedHashMap<>();
    for (RecordedEffect recorded : unreached) {
      String key = recorded.getKey() + REPORT;
      if (!recorded.getOrigin().getAfterThreads()
          && recorded.getOrigin().getTurn() <= turn
          && live.history.find(key).map(earlier -> earlier.getFailures() > 0).orElse(true)) {
        omission(recorded)
            .ifPresent(
                problem -> reports.put(key, problem + ADVICE + ". Redrive the run to accept this"));
      }
    }
    if (reports.isEmpty()) {
      return;
    }
    String problem = reports.values().iterator().next();
    Optional<RuntimeException> again =
        inserted.isEmpty() && !early.isEmpty() ? live.nextReplay(problem) : Optional.empty();
    if (again.isEmpty()) {
      reports.forEach(this::report);
    }
    live.scheduler.fail(again.orElseGet(() -> new FinalFailure(problem)));
  }

  /** Whether the keys name one action, and not different items of a batch. */
  static boolean areAlternatives(String one, String other) {
    return digits(one).equals(digits(other))
        && !Collections.disjoint(outerWords(one), outerWords(other));
  }

  /** These tell the items of a batch apart. */
  static String digits(String key) {
    return key.replaceAll("\\D", "");
  }

  private void report(String key, String problem) {
    // The entry counts as nested, so it has no place in the order.
    live.scheduler.exchange.queue(
        RunItem.newBuilder()
            .setKey(key)
            .setOrigin(Origin.newBuilder().setTurn(1).setScopeLength(key.length()))
            .setStep(RecordStep.newBuilder().setFailure(problem)));
  }

  private Optional<String> omission(RecordedEffect recorded) {
    String key = recorded.getKey();
    Map<String, String> rivals = recorded.getOrigin().getInsertedAt() > 0 ? begun : Map.of();
    for (String word : outerWords(key)) {
      String rival = inserted.getOrDefault(word, rivals.get(word));
      if (rival != null) {
        return Optional.of(describe(key, rival) + ", so both calls were made");
      }
    }
    return Optional.ofNullable(early.get(action(key)))
        .map(rival -> describe(key, rival) + ", whose result would be lost");
  }

  /** Removes the item from send-mail-7, pay-ann or ann/pay. */
  private static String action(String key) {
    String name = key.replaceFirst("(/\\d+)+$", "").replaceFirst(".*/", "");
    String numbered = name.replaceFirst("([-_.:][a-zA-Z]*)?\\d.*", "");
    return numbered.equals(name) ? name.replaceFirst("[-_.:][a-zA-Z]*$", "") : numbered;
  }

  /**
   * One of these names the action in a key such as pay-ann, pay7 or ann/pay. Bare names are alike.
   */
  static List<String> outerWords(String key) {
    List<String> words = WORDS.splitToList(key);
    return words.isEmpty() || words.contains(key)
        ? List.of("")
        : List.of(words.getFirst(), words.getLast());
  }

  static String describe(String recorded, String effect) {
    return "a replay began '%s' in place of the recorded '%s'".formatted(effect, recorded);
  }
}
