package io.caxton.server.node;

import io.caxton.server.config.Config;
import io.caxton.server.config.Settings;
import io.caxton.server.error.StartException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * What a node finds around it.
 *
 * @param wallClock the time of day, in milliseconds since 1970
 * @param alone it is a whole cluster, and leaves nothing for a next start, so its clock may be
 *     advanced
 */
public record Surroundings(LongSupplier wallClock, boolean alone) {
  static Surroundings of(Config config) {
    boolean test = config.get(Settings.TEST_MODE);
    Path directory = config.get(Settings.DATA_DIR);
    String[] files = directory.toFile().list();
    if (test && files != null && files.length > 0) {
      throw new StartException(
          "test-mode needs an empty data-dir so that it cannot damage stored data, but "
              + directory
              + " is not empty");
    }
    return new Surroundings(System::currentTimeMillis, test);
  }
}
