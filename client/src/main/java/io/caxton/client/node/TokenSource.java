package io.caxton.client.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** A client's API token, which is fixed or follows a file. Thread-safe. No message contains it. */
public final class TokenSource {
  private static final int CHARACTERS_MAX = 1_024;
  private static final Pattern FORM = Pattern.compile("[!-~]{1," + CHARACTERS_MAX + "}");
  private static final Pattern SECRET = Pattern.compile("caxton_[\\w-]{32,}");

  private final Optional<Path> file;
  private volatile String secret;

  private TokenSource(Optional<Path> file, String secret) {
    this.file = file;
    this.secret = secret;
  }

  public static TokenSource of(String token) {
    return new TokenSource(Optional.empty(), checked(token, "the token"));
  }

  public static TokenSource in(Path file) {
    try {
      return new TokenSource(Optional.of(file), read(file));
    } catch (IOException unreadable) {
      // The cause is omitted because it quotes the path, which may be a token given by mistake.
      throw new IllegalArgumentException(
          "cannot read the token file "
              + redact(file.toString())
              + " ("
              + unreadable.getClass().getSimpleName()
              + ")");
    }
  }

  /** Hides anything that looks like a token in a message that quotes the user's input. */
  public static String redact(String message) {
    return SECRET.matcher(message).replaceAll("[token hidden]");
  }

  public String secret() {
    return secret;
  }

  /** Reads the file again. A pipe is read only once. */
  synchronized void refresh() {
    try {
      if (file.isPresent() && Files.isRegularFile(file.get())) {
        secret = read(file.get());
      }
    } catch (IOException | IllegalArgumentException beingReplaced) {
      // The previous token stays in use.
    }
  }

  private static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(2 * CHARACTERS_MAX), StandardCharsets.UTF_8);
      return checked(text.replace("\uFEFF", ""), "the token in " + file);
    }
  }

  private static String checked(String text, String name) {
    String token = text.strip();
    if (!FORM.matcher(token).matches()) {
      throw new IllegalArgumentException(
          name + " is empty or malformed; use the single line that 'caxton token create' prints");
    }
    return token;
  }
}
