package io.caxton.client.cli.call;

import com.google.protobuf.ByteString;
import io.caxton.client.cli.text.Encoding;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Reads a value for a running handler. It is checked first, because a value that cannot be decoded
 * fails the run.
 */
public final class JsonInput {
  @Option(
      names = "--raw",
      description =
          "Send the value without checking that it is JSON, for a handler that reads plain text or"
              + " bytes.")
  private boolean raw;

  @Mixin private Encoding encoding;

  /** Returns the text or the file's content, or nothing if both are null. */
  public Optional<ByteString> read(String name, String text, String file, Connection connection)
      throws IOException {
    if (text != null && file != null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the " + name + " is given both as text and as a file",
          "Omit one of them.");
    }
    if (file == null && encoding.given()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--encoding has no effect without --" + name + "-file",
          "To send text that is not JSON, use --raw.");
    }
    if (text == null && file == null) {
      return Optional.empty();
    }
    ByteString value =
        file == null
            ? ByteString.copyFromUtf8(text)
            : PayloadFile.read(file, encoding, connection.storePlace().isPresent());
    if (!raw && !encoding.raw()) {
      Encoding.check(value.toByteArray(), 1, "the " + name);
      PayloadFile.checkJson(
          value.toStringUtf8(),
          "the " + name,
          "A JSON string needs double quotes, as in '\"hello\"'. If the handler does not read JSON,"
              + " add --raw.");
    }
    return Optional.of(value);
  }
}
