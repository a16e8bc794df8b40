package io.caxton.state.check;

import com.google.protobuf.ProtocolMessageEnum;
import io.caxton.v1.Page;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.TaskFilter;
import java.util.List;

/** What many reads have: how fresh the answer is, filters, pages. */
public final class PageChecks {
  /** The items of one page. */
  static final int PAGE_SIZE_MAX = 1_000;

  static final int TOKEN_CHARACTERS_MAX = 64;

  /** Begins a page token that contains the key of the last item, and is therefore longer. */
  public static final String KEY_TOKEN_PREFIX = "key_";

  private static final int KEY_TOKEN_CHARACTERS_MAX = 2_048;
  static final int ENUMS_MAX = 16;
  public static final int AWAIT_MILLIS_MAX = 60_000;
  private static final long AGE_MILLIS_MAX = 31_536_000_000L;

  private static final int WAIT_BYTES_MAX = 1_024;
  private static final List<String> WAITS =
      List.of(
          "all",
          "any",
          "budget",
          "child",
          "group",
          "operator",
          "question",
          "retry",
          "signal",
          "sleep");

  private PageChecks() {}

  public static void reading(Checks checks, String fleet, ReadOptions read) {
    CommonChecks.fleet(checks, fleet);
    options(checks, read);
  }

  public static void options(Checks checks, ReadOptions read) {
    Path path = Path.ROOT.in("read");
    if (read.getConsistency() == ReadOptions.Consistency.UNRECOGNIZED) {
      checks.fail(
          path,
          "consistency",
          Integer.toString(read.getConsistencyValue()),
          "it must be a Consistency value (0 to 2)");
    }
    position(checks, path, "min_position", read.getMinPosition());
  }

  public static void filter(Checks checks, TaskFilter filter) {
    Path path = Path.ROOT.in("filter");
    CommonChecks.queue(checks, path, "queue", filter.getQueue());
    known(checks, path, "states", filter.getStatesList(), filter.getStatesValueList());
    CommonChecks.labels(checks, path, filter.getLabelsList());
    prefix(checks, path, "id_prefix", filter.getIdPrefix());
    CommonChecks.agentOrEmpty(checks, path, filter.getAgentId());
    prefix(checks, path, "task_id", filter.getTaskId());
    CommonChecks.workerVersion(checks, path, filter.getVersion());
    checks.range(path, "age_min_millis", filter.getAgeMinMillis(), 0, AGE_MILLIS_MAX);
    position(checks, path, "since_wall_millis", filter.getSinceWallMillis());
    position(checks, path, "ended_since_wall_millis", filter.getEndedSinceWallMillis());
    if (filter.getUntilWallMillis() != 0) {
      checks.range(
          path,
          "until_wall_millis",
          filter.getUntilWallMillis(),
          filter.getSinceWallMillis(),
          Long.MAX_VALUE);
    }
    prefix(checks, path, "parent_task_id", filter.getParentTaskId());
    prefix(checks, path, "root_task_id", filter.getRootTaskId());
    CommonChecks.labels(checks, path, "root_labels", filter.getRootLabelsList());
    checks.textMax(path, "waits_for", filter.getWaitsFor(), WAIT_BYTES_MAX);
    if (!filter.getWaitsFor().isEmpty() && !WAITS.contains(filter.getWaitsFor().split(" ", 2)[0])) {
      checks.fail(
          path,
          "waits_for",
          Checks.shown(filter.getWaitsFor()),
          "it must begin with one of " + WAITS);
    }
  }

  public static void page(Checks checks, Page page) {
    Path path = Path.ROOT.in("page");
    checks.range(path, "size", page.getSize(), 0, PAGE_SIZE_MAX);
    checks.nameOrEmpty(
        path,
        "token",
        page.getToken(),
        Characters.PLAIN,
        page.getToken().startsWith(KEY_TOKEN_PREFIX)
            ? KEY_TOKEN_CHARACTERS_MAX
            : TOKEN_CHARACTERS_MAX);
  }

  public static void position(Checks checks, Path path, String name, long position) {
    checks.range(path, name, position, 0, Long.MAX_VALUE);
  }

  public static void prefix(Checks checks, Path path, String name, String prefix) {
    checks.nameOrEmpty(path, name, prefix, Characters.ID, CommonChecks.ID_CHARACTERS_MAX);
  }

  /** Each must be a number of its enum other than 0, which says nothing. */
  public static void known(
      Checks checks,
      Path path,
      String name,
      List<? extends ProtocolMessageEnum> given,
      List<Integer> numbers) {
    checks.countMax(path, name, given.size(), ENUMS_MAX);
    for (int i = 0; i < given.size() && !checks.failed(); i++) {
      int number = numbers.get(i);
      int last = given.get(i).getDescriptorForType().getValues().getLast().getNumber();
      boolean unknown = given.get(i).getDescriptorForType().findValueByNumber(number) == null;
      if (number < 1 || unknown) {
        checks.fail(
            path,
            name + "[" + i + "]",
            Integer.toString(number),
            "it must be 1 to " + last + (number < last ? ", and a defined value of its enum" : ""));
      }
    }
  }
}
