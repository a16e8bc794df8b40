package io.caxton.testkit;

import java.util.List;

/**
 * How new code differs from a recorded run.
 *
 * @param differences later ones can be consequences of earlier ones
 * @param uncheckedKeys recorded keys that the replay could not get to
 */
public record ReplayReport(
    String taskId, List<Difference> differences, List<String> uncheckedKeys) {
  /** What has changed. */
  public enum Kind {
    /** The code reaches a new key at a point that the run has passed. */
    ADDED,
    /** The code no longer reaches a recorded key. */
    REMOVED,
    /** A new key appears in place of a recorded one of the same kind. */
    RENAMED,
    /** A key is used for another kind of operation. */
    CHANGED_KIND,
    /** An approval permits another call, so the run would ask again. */
    CHANGED_APPROVAL,
    /** A failed effect of a completed run would get another try. */
    RETRIED,
    /** The input or a recorded result does not fit its new type. */
    UNDECODABLE,
    /** The handler throws an exception that the run has not recorded. */
    FAILED,
    /** The handler returns another result than the completed run did. */
    DIFFERENT_RESULT
  }

  /** One difference. The key is empty if it concerns the whole run. */
  public record Difference(Kind kind, String key, String message) {
    @Override
    public String toString() {
      return kind + (key.isEmpty() ? "" : " '" + key + "'") + ": " + message;
    }
  }

  public ReplayReport {
    differences = List.copyOf(differences);
    uncheckedKeys = List.copyOf(uncheckedKeys);
  }

  /** Whether the replay found no difference. */
  public boolean isCompatible() {
    return differences.isEmpty();
  }

  /** Throws an AssertionError with this report if there is a difference. */
  public void assertCompatible() {
    if (!isCompatible()) {
      throw new AssertionError(toString());
    }
  }

  @Override
  public String toString() {
    StringBuilder text =
        new StringBuilder(isCompatible() ? "The code matches run " : "The code differs from run ")
            .append(taskId)
            .append('.');
    differences.forEach(difference -> text.append("\n  ").append(difference));
    if (!uncheckedKeys.isEmpty()) {
      text.append("\nThe replay stopped before '").append(uncheckedKeys.getFirst()).append("'.");
    }
    return text.toString();
  }
}
