package io.caxton.client.cli.agent.program;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.console.DurationConverter;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/** Keeps the end of a program's standard error, and the retry delay that it requested there. */
final class ErrorOutput {
  private static final int REASON_BYTES_MAX = 1_024;
  private static final int TAIL_BYTES = 4 * REASON_BYTES_MAX;
  private static final int REQUEST_LENGTH_MAX = 100;
  private static final Pattern REQUEST =
      Pattern.compile("\\s*caxton-(retry|release)-after\\b:?(.*)", Pattern.CASE_INSENSITIVE);

  /** Its text is the reason that the task shows. */
  private static final class ProgramFailure extends Exception {
    private static final long serialVersionUID = 1;

    ProgramFailure(String message) {
      super(message);
    }

    @Override
    public String toString() {
      return getMessage();
    }
  }

  private final StringBuilder line = new StringBuilder();
  private ByteString tail = ByteString.EMPTY;
  private Optional<Matcher> request = Optional.empty();

  synchronized void add(byte[] bytes, int length) {
    tail = tail.concat(ByteString.copyFrom(bytes, 0, length));
    tail = tail.substring(Math.max(0, tail.size() - TAIL_BYTES));
    for (int i = 0; i < length; i++) {
      if (bytes[i] == '\n' || bytes[i] == '\r') {
        endLine();
      } else if (line.length() < REQUEST_LENGTH_MAX) {
        line.append(bytes[i] < 0 ? '?' : (char) bytes[i]);
      }
    }
  }

  private void endLine() {
    Matcher matcher = REQUEST.matcher(line.toString());
    if (matcher.matches()) {
      request = Optional.of(matcher);
    }
    line.setLength(0);
  }

  /** Call this after the program has exited: the last line needs no line break. */
  synchronized boolean requestsDelay() {
    endLine();
    return request.isPresent();
  }

  /** What the handler throws for a program that failed. */
  synchronized Exception failure(int exitCode) {
    String status = "exit code " + exitCode;
    if (!requestsDelay()) {
      return new ProgramFailure(reason(status));
    }
    Matcher asked = request.orElseThrow();
    try {
      Duration delay = new DurationConverter().convert(asked.group(2).strip());
      return asked.group(1).equalsIgnoreCase("retry")
          ? RetryAfter.failure(delay, reason(status))
          : RetryAfter.release(delay, reason(status));
    } catch (TypeConversionException | IllegalArgumentException invalid) {
      return new ProgramFailure(
          reason(status + " (the requested delay was not used: " + invalid.getMessage() + ")"));
    }
  }

  private String reason(String status) {
    // Decoding first replaces invalid bytes, which changes the length.
    ByteString text = ByteString.copyFromUtf8(tail.toStringUtf8().strip());
    if (text.isEmpty()) {
      return status;
    }
    int from = Math.max(0, text.size() - (REASON_BYTES_MAX - status.length() - ": ".length()));
    while (!text.substring(from).isValidUtf8()) {
      from++;
    }
    return status + ": " + text.substring(from).toStringUtf8();
  }
}
