package io.caxton.client.cli.text;

import io.caxton.client.console.Text;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Task;
import java.util.LinkedHashMap;
import java.util.Map;

/** One thing's fields, a line each; empty texts and numbers that are 0 are left out. */
public final class Sheet {
  private final Map<String, String> lines = new LinkedHashMap<>();
  private final StringBuilder blocks = new StringBuilder();

  public Sheet line(String name, Object value) {
    String text = String.valueOf(value);
    boolean nothing = value instanceof Number number && number.doubleValue() == 0;
    if (!text.isEmpty() && !nothing) {
      lines.put(name, Text.oneLine(text));
    }
    return this;
  }

  /** Adds a text with several lines, such as a traceback, indented below the fields. */
  public Sheet block(String title, String text) {
    if (!text.isEmpty()) {
      blocks.append('\n').append(Text.oneLine(title)).append(":\n");
      text.lines()
          .forEach(
              line ->
                  blocks
                      .append("  ")
                      .append(Text.oneLine(line.replace("\t", "    ")))
                      .append('\n'));
    }
    return this;
  }

  /** Adds the traceback of the failure that ended the task, if its agent sent one. */
  public Sheet traceback(Task task) {
    task.getFailuresList()
        .forEach(
            failed -> block("Traceback of attempt " + failed.getAttempt(), failed.getTraceback()));
    return this;
  }

  /** Adds an exact duration, unless it is 0. */
  public Sheet duration(String name, long millis) {
    return line(name, millis == 0 ? "" : Text.duration(millis));
  }

  /** Adds the parts of a retry policy that are set. */
  public Sheet retry(RetryPolicy retry) {
    return line("attempts max", retry.getAttemptsMax())
        .duration("backoff", retry.getBackoffInitialMillis())
        .duration("backoff max", retry.getBackoffMaxMillis())
        .line("backoff percent", retry.getBackoffPercent())
        .line("jitter percent", retry.getJitterPercent());
  }

  @Override
  public String toString() {
    int width = lines.keySet().stream().mapToInt(String::length).max().orElse(0);
    StringBuilder out = new StringBuilder();
    lines.forEach(
        (name, value) ->
            out.append(name)
                .append(" ".repeat(width - name.length() + 2))
                .append(value)
                .append('\n'));
    return out.append(blocks).toString();
  }
}
