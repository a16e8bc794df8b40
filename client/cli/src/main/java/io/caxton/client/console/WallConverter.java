package io.caxton.client.console;

import java.time.DateTimeException;
import java.time.OffsetDateTime;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a moment with its offset, such as 2026-12-24T18:00:00Z, or 2026-12-24 18:00:00 +00:00 as
 * commands print it; as milliseconds since 1970.
 */
public final class WallConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    try {
      String iso = text.strip().replaceFirst("^(\\d{4}-\\d{2}-\\d{2}) +", "$1T").replace(" ", "");
      return OffsetDateTime.parse(iso).toInstant().toEpochMilli();
    } catch (DateTimeException e) {
      throw new TypeConversionException(
          "'"
              + text
              + "' is not a valid time: write a date, time and UTC offset, such as"
              + " 2026-12-24T18:00:00Z or 2026-12-24T18:00:00+01:00");
    }
  }
}
