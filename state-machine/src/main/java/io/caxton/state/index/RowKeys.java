package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.Budget;
import io.caxton.v1.Conflict;
import io.caxton.v1.Question;
import io.caxton.v1.QuestionState;
import io.caxton.v1.StoredJob;
import io.caxton.v1.StoredWriter;
import io.caxton.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;

/** Index keys that several tables share, and the indexes of the tables that need little else. */
public final class RowKeys {
  /** Rows that a sweep handles: due time, order. */
  public static final char DUE = 't';

  private static final char OWNED = 'n';
  private static final long DECIDED_CONFLICT_MILLIS = 7 * 86_400_000L;

  private RowKeys() {}

  /** The prefix of the rows that belong to a run or wait for the same thing. */
  public static IndexKey ownedBy(String owner) {
    return IndexKey.of(OWNED).text(owner).partition();
  }

  /** Matches {@link #ownedBy} for every owner that begins with this text. */
  public static IndexKey ownerStartsWith(String text) {
    return IndexKey.of(OWNED).textPrefix(text);
  }

  /** The prefix of the budgets, sagas or open conflicts, sorted by id. */
  public static IndexKey byId() {
    return ownedBy("");
  }

  /** The prefix of all rows of a table that is sorted by creation. */
  public static IndexKey byAge() {
    return IndexKey.of('a').partition();
  }

  /** The prefix of the open questions or conflicts, oldest first. */
  public static IndexKey open() {
    return IndexKey.of('o').partition();
  }

  /** The prefix of the open questions for one person or role, oldest first. */
  public static IndexKey openFor(String debtor) {
    return IndexKey.of('d').text(debtor).partition();
  }

  public static List<byte[]> of(Question question) {
    long order = question.getOrder();
    List<byte[]> keys = due(question.getDueWallMillis(), order);
    keys.add(byAge().number(order).build());
    if (!question.getRunId().isEmpty()) {
      keys.add(ownedBy(question.getRunId()).text(question.getId()).build());
    }
    if (question.getState() == QuestionState.QUESTION_STATE_OPEN) {
      keys.add(open().number(order).build());
      keys.add(openFor(question.getDebtor()).number(order).build());
    }
    return keys;
  }

  public static List<byte[]> of(TaskGroup group) {
    List<byte[]> keys = due(group.getDueWallMillis(), group.getOrder());
    if (!group.getRunId().isEmpty()) {
      keys.add(ownedBy(group.getRunId()).text(group.getId()).build());
    }
    return keys;
  }

  public static List<byte[]> of(Budget budget) {
    long look = budget.getLookWallMillis();
    long end = budget.getPeriodEndWallMillis();
    List<byte[]> keys = due(look == 0 || (end != 0 && end < look) ? end : look, budget.getOrder());
    if (!budget.hasCap()) {
      keys.add(byId().text(budget.getKey()).text(budget.getUnit()).build());
    }
    return keys;
  }

  public static List<byte[]> of(StoredJob job) {
    return due(job.getDueWallMillis(), job.getOrder());
  }

  public static List<byte[]> of(StoredWriter writer) {
    return due(writer.getForgetWallMillis(), writer.getOrder());
  }

  public static List<byte[]> of(Conflict conflict) {
    long order = conflict.getOrder();
    List<byte[]> keys =
        due(conflict.getOpen() ? 0 : conflict.getWallMillis() + DECIDED_CONFLICT_MILLIS, order);
    keys.add(byAge().number(order).build());
    if (conflict.getOpen()) {
      keys.add(open().number(order).build());
      keys.add(byId().text(conflict.getId()).build());
    }
    return keys;
  }

  /** Starts a row's keys with its timer. A time of 0 means that it has none. */
  static List<byte[]> due(long at, long order) {
    List<byte[]> keys = new ArrayList<>(4);
    if (at != 0) {
      keys.add(IndexKey.timer(DUE, at, order));
    }
    return keys;
  }
}
