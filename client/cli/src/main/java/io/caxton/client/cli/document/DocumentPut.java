package io.caxton.client.cli.document;

import com.google.protobuf.ByteString;
import io.caxton.client.DocumentBatch;
import io.caxton.client.cli.text.Encoding;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.WriteDocumentsResponse;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "put",
    description = "Creates or replaces a document, and prints its new revision.",
    footer = {
      "",
      "Examples:",
      "  caxton document put users/7/language French --if-absent",
      "  caxton document put cache/report --value-file report.pdf --ttl 1d"
    })
final class DocumentPut extends DocumentWriteCommand {
  private static final int BYTES_MAX = 1 << 20;
  private static final int STORED_BYTES_MAX = 256 << 20;

  @Parameters(index = "0", paramLabel = "KEY", description = "The document's key.")
  private String key;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value, as text.")
  private String value;

  @Option(
      names = "--value-file",
      paramLabel = "FILE",
      description = "Store the exact bytes of this file, or of standard input if FILE is -.")
  private String file;

  @Option(
      names = "--ttl",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Delete the document after this time (default: never, even if the old value had an"
              + " expiry).")
  private Duration ttl;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Fail unless the document has this revision.")
  private Long revision;

  @Option(names = "--if-absent", description = "Fail if the document exists.")
  private boolean absent;

  @Override
  void fill(DocumentBatch batch) throws IOException {
    if (absent && revision != null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--if-absent contradicts --if-revision",
          "Remove one of the two options.");
    }
    if (absent || revision != null) {
      batch.ifRevision(key, absent ? 0 : checkedRevision(revision));
    }
    if (ttl == null) {
      batch.put(key, value());
    } else if (ttl.toMillis() > 0) {
      batch.put(key, value(), ttl);
    } else {
      throw new CommandFailure(
          ExitCode.USAGE, "--ttl must be at least 1ms", "Omit --ttl to keep the document.");
    }
  }

  private ByteString value() throws IOException {
    if ((value == null) == (file == null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "give either VALUE or --value-file",
          "To read standard input, use --value-file -.");
    }
    if (value != null) {
      return ByteString.copyFromUtf8(value);
    }
    int bytesMax = connection.storePlace().isPresent() ? STORED_BYTES_MAX : BYTES_MAX;
    try (InputStream in = Encoding.open(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "the value in " + file + " has more than " + bytesMax + " bytes",
            "Values of up to 256 MiB are possible with --store. Readers must use the same store.");
      }
      return ByteString.copyFrom(bytes);
    }
  }

  @Override
  String describe(WriteDocumentsResponse response) {
    return "revision " + response.getRevision();
  }
}
