package io.caxton.client.cli.call;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import io.caxton.client.cli.text.Encoding;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A payload from a file, byte for byte. Only of what is named .json is it known that it is text and
 * of which form: it is sent as UTF-8 without a mark, and refused if no agent could read it.
 */
public final class PayloadFile {
  /** The server's bound on one call. */
  private static final int BYTES_MAX = 2 << 20;

  private static final int STORED_BYTES_MAX = 256 << 20;

  private static final Pattern PLACE = Pattern.compile("at (line \\d+ column \\d+)");

  @Option(
      names = "--payload-file",
      paramLabel = "FILE",
      description =
          "Read the payload from this file, or from standard input if FILE is -. A file named"
              + " *.json must contain valid JSON.")
  private String file;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  public boolean given() {
    return file != null;
  }

  public ByteString read(Encoding encoding) throws IOException {
    return read(file, encoding, command.commandLine().getParseResult().hasMatchedOption("--store"));
  }

  static ByteString read(String file, Encoding encoding, boolean hasStore) throws IOException {
    int bytesMax = hasStore ? STORED_BYTES_MAX : BYTES_MAX;
    byte[] bytes;
    try (InputStream in = Encoding.open(file)) {
      bytes = in.readNBytes(bytesMax + 1);
    }
    if (bytes.length > bytesMax) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the payload in " + file + " has more than " + bytesMax + " bytes",
          "Payloads of up to 256 MiB are possible with --store. Agents must use the same store.");
    }
    boolean json = file.toLowerCase(Locale.ROOT).endsWith(".json");
    if (encoding.raw() || (!json && !encoding.given())) {
      return ByteString.copyFrom(bytes);
    }
    byte[] text = encoding.utf8(new ByteArrayInputStream(bytes), file).readAllBytes();
    Encoding.check(text, 1, file);
    if (json) {
      checkJson(
          new String(text, StandardCharsets.UTF_8),
          Path.of(file).getFileName().toString(),
          "Fix the file, or send it unchecked with --encoding bytes.");
    }
    return ByteString.copyFrom(text);
  }

  static void checkJson(String text, String name, String advice) {
    JsonReader reader = new JsonReader(new StringReader(text));
    reader.setStrictness(Strictness.STRICT);
    try {
      reader.skipValue();
      if (reader.peek() != JsonToken.END_DOCUMENT) {
        throw new JsonParseException("more than one value");
      }
    } catch (JsonParseException | IOException | IllegalStateException e) {
      Matcher place = PLACE.matcher(String.valueOf(e.getMessage()));
      throw new CommandFailure(
          ExitCode.USAGE,
          name + " is not valid JSON" + (place.find() ? ", " + place.group(1) : ""),
          advice);
    }
  }
}
