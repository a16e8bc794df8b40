package io.caxton.server.config;

import io.caxton.text.Quoted;
import io.caxton.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A file of lines {@code name = value}, as Java's properties, and as people write them: also names
 * as in the environment ({@code export CAXTON_NODE_ID=n1}), values in quotes, and remarks behind
 * them.
 */
final class SettingsFile {
  private static final Pattern EXPORT = Pattern.compile("(?m)^[ \t]*export[ \t]+");
  private static final Pattern INI_REMARK = Pattern.compile("(?m)^[ \t]*;");

  private static final Pattern ESCAPED_LETTER =
      Pattern.compile("^[^#!]*\\\\(?!u\\p{XDigit}{4})\\w");

  private SettingsFile() {}

  static Map<String, String> read(Path file) {
    Properties properties =
        new Properties() {
          @Override
          public synchronized Object put(Object name, Object value) {
            Object earlier = super.put(name, value);
            if (earlier != null && !earlier.equals(value)) {
              warn(
                  file,
                  name + " is set twice, and only its last value is used. Remove the other line.");
            }
            return earlier;
          }
        };
    try (InputStream in = Files.newInputStream(file)) {
      // Text copied from a page has no-break spaces.
      String text = SavedText.read(in).replace('\u00a0', ' ');
      text = EXPORT.matcher(text).replaceAll("");
      text = INI_REMARK.matcher(text).replaceAll("#");
      warnOfEscapes(file, text);
      properties.load(new StringReader(text));
    } catch (NoSuchFileException e) {
      throw new ConfigException("there is no configuration file " + file);
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException(
          "cannot read the configuration file " + file + ": " + e.getMessage());
    }
    Map<String, String> values = new TreeMap<>();
    properties.forEach((name, value) -> put(values, (String) name, (String) value, file));
    return values;
  }

  private static void warnOfEscapes(Path file, String text) {
    List<String> lines = text.replace("\\\\", "").lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (ESCAPED_LETTER.matcher(lines.get(i)).find()) {
        warn(
            file,
            "the backslash in line " + (i + 1) + " is read as an escape. Write two to keep one.");
      }
    }
  }

  /** Not an error, because a node must still start with its existing file after an upgrade. */
  private static void warn(Path file, String message) {
    System.err.println("caxton: warning: in file " + file + ", " + message);
  }

  private static void put(Map<String, String> values, String typed, String text, Path file) {
    String name = typed.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^caxton-", "");
    String value;
    try {
      value = Quoted.withoutRemark(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(name + " in file " + file + " " + e.getMessage() + ": " + text);
    }
    if (values.put(name, value) != null) {
      throw new ConfigException(
          name
              + " is set twice in file "
              + file
              + " with different spellings: remove one of the lines");
    }
  }
}
