package io.caxton.client.cli.call;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.v1.RetryPolicy;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The retry policy of a task, a queue, a schedule or the steps of a saga. */
public final class RetryOptions {
  @Option(
      names = "--attempts",
      paramLabel = "N",
      description =
          "The maximum number of attempts before a task moves to the dead-letter queue (built-in"
              + " default: 5). A task inherits each retry setting that it omits from its queue.")
  private int attempts;

  @Option(
      names = "--backoff",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "The delay before the first retry, at most 1h (built-in default: 100ms).")
  private Duration initial = Duration.ZERO;

  @Option(
      names = "--backoff-max",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "The longest delay between attempts, at most 1d (built-in default: 1m, or --backoff if"
              + " that is longer).")
  private Duration max = Duration.ZERO;

  @Option(
      names = "--backoff-percent",
      paramLabel = "100-1000",
      description =
          "Each retry delay as a percentage of the previous one: 100 keeps it constant, and 200"
              + " doubles it (built-in default: 200).")
  private int percent;

  @Option(
      names = "--jitter-percent",
      paramLabel = "1-100",
      description =
          "Shorten each retry delay by a random share of up to this percentage (built-in default:"
              + " 20).")
  private int jitter;

  /** The settings that were given, or empty if there are none. */
  public Optional<RetryPolicy> given() {
    if (percent != 0) {
      Range.check("--backoff-percent", percent, 100, 1_000);
    }
    if (jitter != 0) {
      Range.check("--jitter-percent", jitter, 1, 100);
    }
    RetryPolicy retry =
        RetryPolicy.newBuilder()
            .setAttemptsMax(attempts)
            .setBackoffInitialMillis(Range.millis("--backoff", initial, Duration.ofHours(1)))
            .setBackoffMaxMillis(Range.millis("--backoff-max", max, Duration.ofDays(1)))
            .setBackoffPercent(percent)
            .setJitterPercent(jitter)
            .build();
    check(retry);
    return retry.equals(RetryPolicy.getDefaultInstance()) ? Optional.empty() : Optional.of(retry);
  }

  /** Rejects a first wait that the maximum would shorten. */
  public static void check(RetryPolicy retry) {
    if (retry.getBackoffMaxMillis() != 0
        && retry.getBackoffInitialMillis() > retry.getBackoffMaxMillis()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--backoff is %s, must be at most --backoff-max, which is %s"
              .formatted(
                  Text.duration(retry.getBackoffInitialMillis()),
                  Text.duration(retry.getBackoffMaxMillis())),
          "Raise --backoff-max or lower --backoff.");
    }
  }
}
