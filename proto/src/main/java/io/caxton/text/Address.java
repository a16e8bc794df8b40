package io.caxton.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a server is reached, as people write it. */
public final class Address {
  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?:http|grpc|tcp|dns)://)?(\\[[0-9A-Fa-f:.%\\w]+]|[^\\s:/@\\[\\]]+)(?::([0-9]{1,5}))?/?");

  private Address() {}

  /**
   * As host:port, an IPv6 address in brackets.
   *
   * @param port for an address without one; -1 if it must have one
   * @throws IllegalArgumentException saying what it must be
   */
  public static String of(String text, int port) {
    String typed = text.strip();
    if (typed.regionMatches(true, 0, "https://", 0, 8)) {
      throw new IllegalArgumentException(
          "must be host:port without https://; to use TLS, configure the certificate files");
    }
    if (typed.chars().filter(c -> c == ':').count() > 1 && typed.matches("[0-9A-Fa-f:.]+")) {
      throw new IllegalArgumentException("must have an IPv6 address in brackets, as in [::1]:7001");
    }
    Matcher form = FORM.matcher(typed);
    if (!form.matches() || (form.group(2) == null && port < 0)) {
      throw new IllegalArgumentException("must be host:port, such as 127.0.0.1:7001");
    }
    int given = form.group(2) == null ? port : Integer.parseInt(form.group(2));
    if (given > 65_535) {
      throw new IllegalArgumentException("must have a port between 0 and 65535");
    }
    return form.group(1) + ":" + given;
  }
}
