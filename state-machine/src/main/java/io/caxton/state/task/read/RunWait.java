package io.caxton.state.task.read;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.HistoryKeys;
import io.caxton.state.index.WaitKeys;
import io.caxton.state.order.TaskPhase;
import io.caxton.v1.EffectState;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.StoredRun;
import io.caxton.v1.StoredSuspension;
import io.caxton.v1.StoredWait;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Explains everything that a suspended task waits for. */
final class RunWait {
  private static final int DESCRIBED_MAX = 10;

  /** Entries can have large results, so an explanation reads only this many of them. */
  private static final int READ_MAX = 200;

  /** The SDKs record a long backoff as a sleep with this key. Not every backoff has a number. */
  private static final Pattern BACKOFF = Pattern.compile("(.+)/caxton-retry-(?:([0-9]+)|[^/]+)");

  private final FleetView fleet;
  private final Task task;
  private final List<RecordedEffect> waiting = new ArrayList<>();
  private StoredRun run = StoredRun.getDefaultInstance();
  private StoredSuspension terms = StoredSuspension.getDefaultInstance();
  private int read;

  RunWait(FleetView fleet, Task task) {
    this.fleet = fleet;
    this.task = task;
    if (!task.getWaitsFor().isEmpty() && !task.getRunId().isEmpty() && !TaskPhase.isGranted(task)) {
      run = fleet.rows(FleetTable.RUNS).getOrDefault(task.getRunId(), run);
      terms =
          fleet
              .rows(FleetTable.WAITS)
              .getOrDefault(WaitKeys.suspensionId(task.getId()), StoredWait.getDefaultInstance())
              .getSuspension();
      collect(run.getAwaitedList());
      // The members that a large join lists first may have ended since it was last read.
      run.getJoinBlockersList().stream()
          .map(each -> each.split(" ", 2))
          .filter(pair -> run.getAwaitedList().contains(pair[0]))
          .limit(1)
          .flatMap(pair -> find(pair[1]).stream())
          .filter(child -> !waiting.contains(child))
          .forEach(waiting::add);
    }
  }

  private void collect(List<String> keys) {
    for (String key : keys) {
      if (read++ >= READ_MAX) {
        return;
      }
      find(key)
          .filter(
              entry ->
                  entry.getState() == EffectState.EFFECT_STATE_WAITING && !waiting.contains(entry))
          .ifPresent(
              entry -> {
                waiting.add(entry);
                collect(
                    entry
                        .getMembersList()
                        .subList(entry.getMembersSettled(), entry.getMembersCount()));
              });
    }
  }

  /** When the next timer of these waits fires; 0 if they have none. */
  long nextWallMillis() {
    return LongStream.concat(
            waiting.stream().mapToLong(RecordedEffect::getDueWallMillis),
            LongStream.of(terms.getDueWallMillis()))
        .filter(due -> due != 0)
        .min()
        .orElse(0);
  }

  List<String> sentences() {
    if (terms.getOffered()) {
      return List.of(
          format(
              "The task's wait has ended. Agent \"%s\" has its handler in memory and may resume it"
                  + " until %s. After that, any agent can claim it.",
              terms.getAgentId(), WaitWords.time(terms.getDueWallMillis())));
    }
    List<String> waits =
        Stream.concat(
                WaitKeys.waitsOf(task.getId(), fleet.rows(FleetTable.WAITS)::get)
                    .map(StoredWait::getWhat)
                    .filter(what -> WaitKeys.blocks(what) || what.startsWith(WaitKeys.RETRY))
                    .map(this::waitsFor),
                waiting.stream().map(this::describe))
            .distinct()
            .toList();
    if (waits.isEmpty()) {
      return List.of(waitsFor(task.getWaitsFor()));
    }
    List<String> sentences =
        new ArrayList<>(waits.subList(0, Math.min(waits.size(), DESCRIBED_MAX)));
    if (waits.size() > DESCRIBED_MAX
        || read > READ_MAX
        || (run.getAwaitsMore() && run.getAwaitedToken() == 0 && read > 0)) {
      sentences.add("To see all of its waits, run 'caxton run show " + task.getId() + "'.");
    } else if (waits.size() > 1
        && waiting.stream().allMatch(entry -> entry.getMembersCount() == 0)) {
      sentences.add("These waits are concurrent, and the task resumes when any of them ends.");
    }
    return sentences;
  }

  private String waitsFor(String what) {
    if (!what.startsWith(WaitKeys.RETRY)) {
      return "The task is waiting for " + what + WaitWords.of(fleet, what) + ".";
    }
    String reason = what.substring(WaitKeys.RETRY.length(), what.length() - 1);
    String when =
        terms.getDueWallMillis() == 0 ? "later" : "at " + WaitWords.time(terms.getDueWallMillis());
    return reason.isEmpty()
        ? format(
            "The task is waiting for something that its history does not record, such as a timer or"
                + " a lock. It resumes %s.",
            when)
        : format(
            "The task will try again %s, without using an attempt. It is waiting because of this"
                + " error: %s",
            when, reason);
  }

  private String backoff(Matcher key, String due) {
    String failure = find(key.group(1)).map(RecordedEffect::getFailure).orElse("");
    return format(
        "The task will retry \"%s\" at %s, because %s did not succeed.%s",
        key.group(1),
        due,
        key.group(2) == null ? "its last try" : "try " + key.group(2),
        failure.isEmpty() ? "" : " Its last failure was: " + failure);
  }

  private Optional<RecordedEffect> find(String key) {
    return fleet
        .table(FleetTable.EFFECTS)
        .scan(HistoryKeys.effect(task.getRunId(), key).build())
        .findFirst();
  }

  private String describe(RecordedEffect entry) {
    String due = WaitWords.time(entry.getDueWallMillis());
    Matcher retry = BACKOFF.matcher(entry.getKey());
    return switch (entry.getKind()) {
      case ENTRY_KIND_SLEEP ->
          retry.matches()
              ? backoff(retry, due)
              : format(
                  "The task is sleeping at \"%s\" until %s. It needs no agent while it sleeps.",
                  entry.getKey(), due);
      case ENTRY_KIND_SIGNAL ->
          format(
              "The task is waiting for signal \"%1$s\"%2$s. Send it with 'caxton run signal %3$s"
                  + " %1$s'.",
              entry.getName(),
              entry.getDueWallMillis() == 0 ? ", with no timeout" : " until " + due,
              task.getId());
      case ENTRY_KIND_CHILD ->
          format(
              "The task is waiting for its child \"%s\" in queue \"%s\". See 'caxton task explain"
                  + " %s'.",
              entry.getKey(), entry.getName(), entry.getChildId());
      case ENTRY_KIND_QUESTION -> waitsFor("question " + entry.getChildId());
      case ENTRY_KIND_ANY ->
          format(
              "At \"%s\", the task resumes when the first of %d waits ends.",
              entry.getKey(), entry.getMembersCount());
      case ENTRY_KIND_ALL ->
          format(
              "At \"%s\", the task resumes when all %d waits have ended.",
              entry.getKey(), entry.getMembersCount());
      default -> format("The task is waiting for \"%s\".", entry.getKey());
    };
  }

  private static String format(String text, Object... values) {
    return String.format(Locale.ROOT, text, values);
  }
}
