package io.caxton.state.pack;

import java.util.List;

/**
 * The part of a filter that indexes can evaluate. The limits are inclusive wall-clock milliseconds.
 *
 * @param terms a matching row has at least one term from each of these sets
 */
public record SearchQuery(
    List<long[]> terms, long submittedMin, long submittedMax, long finishedMin) {
  boolean limitsTime() {
    return submittedMin != 0 || submittedMax != Long.MAX_VALUE || finishedMin != 0;
  }

  /** False if no row with times in these ranges matches. */
  public boolean overlaps(long firstSubmitted, long lastSubmitted, long lastFinished) {
    return firstSubmitted <= submittedMax
        && lastSubmitted >= submittedMin
        && lastFinished >= finishedMin;
  }
}
