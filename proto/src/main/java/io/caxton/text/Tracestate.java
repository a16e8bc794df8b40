package io.caxton.text;

/** The vendor entries of a W3C trace context, which Caxton carries without interpreting them. */
public final class Tracestate {
  private static final int LENGTH_MAX = 512;

  /** The limits, for error messages. */
  public static final String FORM = "at most " + LENGTH_MAX + " printable ASCII characters";

  private Tracestate() {}

  public static boolean isValid(String text) {
    return text.length() <= LENGTH_MAX
        && text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c <= '~'));
  }

  /** Drops whole entries from the end until the rest is valid, as the W3C standard allows. */
  public static String fit(String text) {
    int end = text.length() <= LENGTH_MAX ? text.length() : text.lastIndexOf(',', LENGTH_MAX);
    while (end > 0 && !isValid(text.substring(0, end))) {
      end = text.lastIndexOf(',', end - 1);
    }
    return text.substring(0, Math.max(0, end));
  }
}
