package io.caxton.client.durable;

import io.caxton.v1.NewQuestion;
import io.caxton.v1.SpendingCap;
import java.time.Duration;

/**
 * Limits what a run and its descendants spend in one unit. A call that does not fit fails its run,
 * unless the cap asks a person. Immutable: each option returns a copy.
 */
public final class Cap {
  private static final long LIMIT_MAX = 1_000_000_000_000_000L;

  final SpendingCap terms;

  private Cap(SpendingCap.Builder terms) {
    this.terms = terms.build();
  }

  public static Cap of(String unit, long limit) {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw new IllegalArgumentException(
          "limit is " + limit + ", but must be from 1 to " + LIMIT_MAX);
    }
    return new Cap(SpendingCap.newBuilder().setUnit(unit).setAmount(limit));
  }

  /** Makes a call that does not fit wait until this person or team allows more. */
  public Cap ask(String person) {
    return with(terms.getAsk().toBuilder().setTo(person));
  }

  /** Asks for more, and lets only these identities answer; see {@link Ask#approvers}. */
  public Cap approvers(String... identities) {
    return with(
        terms.getAsk().toBuilder()
            .clearApprovers()
            .mergeFrom(Ask.of("").approvers(identities).question));
  }

  /** Fails the waiting runs if no one answers in this time. */
  public Cap timeout(Duration limit) {
    // The cluster reads 0 as no deadline, and its shortest deadline is a second.
    return with(question("timeout").setWithinMillis(Math.max(1_000, limit.toMillis())));
  }

  /** Submits a task with the question's text to this queue. */
  public Cap noticeQueue(String queue) {
    return with(question("noticeQueue").setNoticeQueue(queue));
  }

  private NewQuestion.Builder question(String option) {
    if (!terms.hasAsk()) {
      throw new IllegalStateException("call ask or approvers before " + option);
    }
    return terms.getAsk().toBuilder();
  }

  private Cap with(NewQuestion.Builder question) {
    return new Cap(terms.toBuilder().setAsk(question));
  }
}
