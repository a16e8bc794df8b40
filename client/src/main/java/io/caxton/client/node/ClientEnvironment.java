package io.caxton.client.node;

import io.caxton.client.codec.AesGcmCodec;
import io.caxton.client.codec.PayloadCodec;
import io.caxton.text.Quoted;
import io.caxton.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The variables of docs/reference/clients.md. Each is checked only when it is needed, so that an
 * explicit value also overrides an invalid variable.
 */
public final class ClientEnvironment {
  private static final List<String> TLS_VARIABLES =
      List.of("CAXTON_TLS", "CAXTON_TLS_CA", "CAXTON_TLS_CERTIFICATE", "CAXTON_TLS_KEY");

  private final Map<String, String> variables;

  public ClientEnvironment(Map<String, String> variables) {
    this.variables = Map.copyOf(variables);
  }

  /** Returns the variables that apply to a local cluster, which never uses TLS. */
  public static Map<String, String> withoutTls(Map<String, String> variables) {
    Map<String, String> others = new HashMap<>(variables);
    removeTls(others);
    return others;
  }

  public static void removeTls(Map<String, String> variables) {
    TLS_VARIABLES.forEach(variables::remove);
  }

  public Optional<List<String>> addresses() {
    return read(
        "CAXTON_ADDRESSES",
        text -> {
          List<String> addresses = ClientConfig.parse(List.of(text));
          require(!addresses.isEmpty(), "'" + text + "' must contain at least one host:port");
          return addresses;
        });
  }

  public String fleet() {
    return read(
            "CAXTON_FLEET",
            text -> {
              require(
                  text.matches("[A-Za-z0-9._-]{1,64}"),
                  "'" + text + "' must be 1 to 64 characters of [A-Za-z0-9._-]");
              return text;
            })
        .orElse("default");
  }

  public Optional<TokenSource> token() {
    require(
        text("CAXTON_TOKEN").isEmpty() || text("CAXTON_TOKEN_FILE").isEmpty(),
        "CAXTON_TOKEN and CAXTON_TOKEN_FILE are both set; unset one of them");
    return read("CAXTON_TOKEN", TokenSource::of)
        .or(() -> read("CAXTON_TOKEN_FILE", file -> TokenSource.in(Path.of(file))));
  }

  public boolean allowsPlaintextToken() {
    return text("CAXTON_TOKEN_PLAINTEXT").equals(Optional.of("true"));
  }

  public Optional<PayloadCodec> payloadCodec() {
    return read("CAXTON_ENCRYPTION_KEY_FILE", file -> AesGcmCodec.fromFile(Path.of(file)));
  }

  public boolean repeatsThreads(String runId) {
    return read("CAXTON_REPEAT_THREADS", ids -> List.of(ids.split(",")).contains(runId))
        .orElse(false);
  }

  public boolean allowsLostChanges() {
    return read(
            "CAXTON_LOST_CHANGES",
            text -> {
              require(text.matches("fail|warn"), "'" + text + "' must be fail or warn");
              return text.equals("warn");
            })
        .orElse(false);
  }

  /** Explicit files replace the variables, but a client certificate alone does not name a CA. */
  public Optional<PemFiles> tls(Optional<PemFiles> explicit) {
    if (explicit.isPresent()) {
      return explicit.map(
          files ->
              files.authorities().isEmpty() && files.certificate().isPresent()
                  ? new PemFiles(pemFile("CAXTON_TLS_CA"), files.certificate(), files.key())
                  : files);
    }
    PemFiles files =
        new PemFiles(
            pemFile("CAXTON_TLS_CA"), pemFile("CAXTON_TLS_CERTIFICATE"), pemFile("CAXTON_TLS_KEY"));
    require(
        files.certificate().isPresent() == files.key().isPresent(),
        "CAXTON_TLS_CERTIFICATE and CAXTON_TLS_KEY must both be set, or both be unset");
    boolean hasFiles = files.authorities().isPresent() || files.certificate().isPresent();
    boolean enabled =
        read(
                "CAXTON_TLS",
                text -> {
                  require(text.matches("true|false"), "'" + text + "' must be true or false");
                  require(text.equals("true") || !hasFiles, "it is false, but a TLS file is set");
                  return text.equals("true");
                })
            .orElse(hasFiles);
    return enabled ? Optional.of(files) : Optional.empty();
  }

  private Optional<Path> pemFile(String name) {
    return read(
        name,
        text -> {
          // The other errors would quote a private key.
          require(!text.contains("-----BEGIN"), "it must be a file's path, not its contents");
          Path file = Path.of(text);
          try {
            require(
                Files.readString(file, StandardCharsets.ISO_8859_1).contains("-----BEGIN"),
                text + " is not a PEM file");
          } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read " + text, unreadable);
          }
          return file;
        });
  }

  private Optional<String> text(String name) {
    return read(name, text -> text);
  }

  private <T> Optional<T> read(String name, Function<String, T> parse) {
    try {
      String text = Quoted.strip(Quoted.value(variables.getOrDefault(name, "")));
      return text.isEmpty() ? Optional.empty() : Optional.of(parse.apply(text));
    } catch (IllegalArgumentException invalid) {
      // The cause is omitted because it may quote a token that was put in the wrong variable.
      throw new IllegalArgumentException(
          TokenSource.redact(
              name + " is invalid: " + invalid.getMessage() + ". Correct or unset it"));
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
