package io.caxton.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the secret in the file that a setting names. */
public final class TokenFile {
  private static final int LENGTH_MIN = 16;

  private TokenFile() {}

  public static Optional<String> read(Config config, Setting<String> setting) {
    String file = config.get(setting);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String token = Files.readString(Path.of(file)).strip();
      if (token.length() < LENGTH_MIN) {
        throw new ConfigException(
            "%s = %s must contain a token of %d characters or more"
                .formatted(setting.name(), file, LENGTH_MIN));
      }
      return Optional.of(token);
    } catch (IOException e) {
      throw new ConfigException("cannot read " + setting.name() + " = " + file);
    }
  }
}
