package io.caxton.text;

import java.util.regex.Pattern;

/** A span and its trace as W3C trace context writes them. */
public final class Traceparent {
  /** What must be, for people. */
  public static final String FORM =
      "00-<32 hex digits>-<16 hex digits>-<2 hex digits>, and neither id may be all zeros";

  private static final Pattern VALID =
      Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}");

  private Traceparent() {}

  public static boolean isValid(String text) {
    return VALID.matcher(text).matches();
  }

  /** The id of the whole trace; empty if there is none. */
  public static String traceId(String valid) {
    return valid.isEmpty() ? "" : valid.substring(3, 35);
  }
}
