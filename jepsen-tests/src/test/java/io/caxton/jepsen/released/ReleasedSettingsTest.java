package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.config.Setting;
import io.caxton.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Configuration files, flags and environments of servers go on being accepted. */
@Tag("compatibility")
class ReleasedSettingsTest {
  private static final Baseline RELEASED =
      new Baseline(
          "settings",
          "Keep the name and each value, even if one has no effect any more. A default that must"
              + " change needs a word in docs/reference/settings.md, and its new value in this"
              + " file.");

  private static final String ACCEPTED = "accepted";
  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Pattern READ_BY_SCRIPT = Pattern.compile("\\$\\{(CAXTON_[A-Z_]+):-");

  private final SortedMap<String, String> today = new TreeMap<>();

  @Test
  void shouldKeepEverySettingValueAndDefault() throws IOException {
    for (Setting<?> setting : Settings.all()) {
      today.put(
          setting.name(),
          setting.environmentName() + ", default \"" + setting.defaultText() + "\"");
      if (NUMBER.matcher(setting.defaultText()).matches()) {
        bounds(setting);
      }
      RELEASED.facts().keySet().stream()
          .filter(subject -> subject.startsWith(setting.name() + "="))
          .forEach(subject -> tryValue(setting, subject));
    }
    Path bin = Path.of(System.getProperty("caxton.home"), "bin");
    String script =
        Files.readString(bin.resolve("caxton")) + Files.readString(bin.resolve("lib/build.sh"));
    READ_BY_SCRIPT
        .matcher(script)
        .results()
        .forEach(variable -> today.put(variable.group(1), "read by bin/caxton"));

    RELEASED.assertKeptBy(today);
  }

  private void tryValue(Setting<?> setting, String subject) {
    if (accepts(setting, subject.substring(subject.indexOf('=') + 1))) {
      today.put(subject, ACCEPTED);
    }
  }

  private void bounds(Setting<?> setting) {
    long middle = Long.parseLong(setting.defaultText());
    assertThat(accepts(setting, setting.defaultText())).as("%s", setting).isTrue();
    long below = distance(by -> middle - by >= 0 && accepts(setting, "" + (middle - by)));
    long above = distance(by -> accepts(setting, "" + (middle + by)));
    today.put(setting.name() + "=" + (middle - below), ACCEPTED);
    today.put(setting.name() + "=" + (middle + above), ACCEPTED);
  }

  /** The largest one that holds, if all below it do. */
  private static long distance(LongPredicate holds) {
    long largest = 0;
    for (long step = 1L << 60; step > 0; step >>= 1) {
      if (holds.test(largest + step)) {
        largest += step;
      }
    }
    return largest;
  }

  private static boolean accepts(Setting<?> setting, String text) {
    try {
      return setting.parser().apply(text) != null;
    } catch (IllegalArgumentException refused) {
      return false;
    }
  }
}
