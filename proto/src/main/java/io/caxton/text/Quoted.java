package io.caxton.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value where no shell takes the quotes away: in settings files, and in the environment as
 * container tools and service managers set it.
 */
public final class Quoted {
  private static final String OPENING = "\"'\u201c\u201e\u2018\u201a";
  private static final String CLOSING = "\"'\u201d\u201c\u2019\u2018";

  /** A remark behind a value, or in the place of one: a # with a space before or after it. */
  private static final Pattern REMARK = Pattern.compile("^#(?=[\\h\\s]|$)|[\\h\\s]+#");

  private Quoted() {}

  /**
   * The value without spaces around it and without its quotes.
   *
   * @throws IllegalArgumentException if it is not clear where the value ends
   */
  public static String value(String text) {
    String typed = strip(text);
    int end = end(typed);
    if (end == 0) {
      return typed;
    }
    if (!typed.substring(end + 1).isBlank()) {
      throw new IllegalArgumentException("has extra text after its closing quote");
    }
    return typed.substring(1, end);
  }

  /** The value without a remark behind it; quotes stay. */
  public static String withoutRemark(String text) {
    String typed = strip(text);
    int end = end(typed);
    Matcher remark = REMARK.matcher(typed);
    return remark.find(end) ? typed.substring(0, remark.start()) : typed;
  }

  /** Where the quote that the value begins with is closed; 0 if it begins with none. */
  private static int end(String typed) {
    int quote = typed.isEmpty() ? -1 : OPENING.indexOf(typed.charAt(0));
    if (quote < 0) {
      return 0;
    }
    int end = typed.indexOf(CLOSING.charAt(quote), 1);
    if (end < 0) {
      throw new IllegalArgumentException("begins with a quote that is not closed");
    }
    return end;
  }

  /** Spaces at both ends away, also no-break ones, which text copied from a page has. */
  public static String strip(String text) {
    return text.replaceAll("^[\\h\\s]+|[\\h\\s]+$", "");
  }
}
