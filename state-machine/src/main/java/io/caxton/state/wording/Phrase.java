package io.caxton.state.wording;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One stored text and its replacement.
 *
 * @param stored the literal parts around the values of the stored text
 * @param shown the replacement, which refers to those values as {1}, {2} and so on
 */
record Phrase(List<String> stored, String shown) {
  private static final Pattern VALUE = Pattern.compile("[{]([1-9])}");

  /** Each {} in {@code stored} stands for a value. */
  static Phrase phrase(String stored, String shown) {
    return new Phrase(List.of(stored.split("[{]}", -1)), shown);
  }

  /**
   * Returns empty unless the whole text matches. Never backtracks, because values are user input.
   */
  Optional<String> reword(String text) {
    if (!text.startsWith(stored.getFirst()) || !text.endsWith(stored.getLast())) {
      return Optional.empty();
    }
    List<String> values = new ArrayList<>();
    int from = stored.getFirst().length();
    for (int i = 1; i < stored.size(); i++) {
      String part = stored.get(i);
      int at = i == stored.size() - 1 ? text.length() - part.length() : text.indexOf(part, from);
      if (at < from) {
        return Optional.empty();
      }
      values.add(text.substring(from, at));
      from = at + part.length();
    }
    return from == text.length() ? Optional.of(fill(values)) : Optional.empty();
  }

  private String fill(List<String> values) {
    return VALUE
        .matcher(shown)
        .replaceAll(
            value -> Matcher.quoteReplacement(values.get(Integer.parseInt(value.group(1)) - 1)));
  }
}
