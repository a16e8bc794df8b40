package io.caxton.client.console;

import io.caxton.text.Envelope;
import java.time.Duration;
import java.util.Locale;

/** How values are written for people. */
public final class Text {
  private Text() {}

  /** Backslash, newline, tab and other control characters as escapes; reversible. */
  public static String oneLine(String stored) {
    String text = Envelope.shown(stored);
    if (text.chars().noneMatch(c -> Character.isISOControl(c) || c == '\\')) {
      return text;
    }
    StringBuilder out = new StringBuilder();
    text.chars()
        .forEach(
            c -> {
              switch (c) {
                case '\\' -> out.append("\\\\");
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> {
                  if (Character.isISOControl(c)) {
                    out.append(String.format(Locale.ROOT, "\\u%04x", c));
                  } else {
                    out.append((char) c);
                  }
                }
              }
            });
    return out.toString();
  }

  /** Columns on a terminal, about: wide scripts count double, marks that combine not at all. */
  static int width(String text) {
    int width = 0;
    for (int i = 0; i < text.length(); ) {
      int c = text.codePointAt(i);
      i += Character.charCount(c);
      if (Character.getType(c) != Character.NON_SPACING_MARK) {
        width += Character.isIdeographic(c) || wide(c) ? 2 : 1;
      }
    }
    return width;
  }

  private static boolean wide(int c) {
    return (c >= 0x1100 && c <= 0x115f)
        || (c >= 0x2e80 && c <= 0xa4cf)
        || (c >= 0xac00 && c <= 0xd7a3)
        || (c >= 0xff00 && c <= 0xff60)
        || (c >= 0x1f300 && c <= 0x1faff);
  }

  public static String millis(double millis) {
    if (millis < 1_000) {
      return String.format(Locale.ROOT, "%.0f ms", millis);
    }
    if (millis < 120_000) {
      return String.format(Locale.ROOT, "%.1f s", millis / 1_000);
    }
    long seconds = Math.round(millis / 1_000);
    if (seconds < 7_200) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    return seconds < 172_800
        ? seconds / 3_600 + " h " + seconds % 3_600 / 60 + " min"
        : seconds / 86_400 + " d " + seconds % 86_400 / 3_600 + " h";
  }

  /** An exact duration in the form that options accept, such as 1h30m. */
  public static String duration(long millis) {
    Duration time = Duration.ofMillis(millis);
    return millis == 0
        ? "0"
        : part(time.toDays(), "d")
            + part(time.toHoursPart(), "h")
            + part(time.toMinutesPart(), "m")
            + part(time.toSecondsPart(), "s")
            + part(time.toMillisPart(), "ms");
  }

  private static String part(long amount, String unit) {
    return amount == 0 ? "" : amount + unit;
  }

  public static String bytes(long bytes) {
    if (bytes < 1_024) {
      return bytes + " B";
    }
    double size = bytes;
    int unit = -1;
    while (size >= 1_024 && unit < 3) {
      size /= 1_024;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %ciB", size, "KMGT".charAt(unit));
  }

  /** 1234567 as 1 234 567. */
  public static String count(long count) {
    return String.format(Locale.ROOT, "%,d", count).replace(',', ' ');
  }

  public static String plural(long count, String noun) {
    return count(count) + " " + noun + (count == 1 ? "" : "s");
  }
}
