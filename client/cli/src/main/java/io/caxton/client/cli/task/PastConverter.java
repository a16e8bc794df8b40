package io.caxton.client.cli.task;

import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.WallConverter;
import picocli.CommandLine.ITypeConverter;

/** Reads a time, or a duration before now, as milliseconds since 1970. */
final class PastConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    // In a filter, 0 would mean that there is no limit.
    return Math.max(
        1,
        text.contains("-")
            ? new WallConverter().convert(text)
            : System.currentTimeMillis() - new DurationConverter().convert(text).toMillis());
  }
}
