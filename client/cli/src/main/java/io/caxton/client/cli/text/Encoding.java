package io.caxton.client.cli.text;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.text.SavedText;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.UnsupportedCharsetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How a file that becomes payloads stores its text. */
public final class Encoding {
  private static final String RAW = "bytes";
  private static final String ADVICE =
      "Save the file as UTF-8, or give its encoding, such as --encoding windows-1252. To send"
          + " binary data unchanged, use --encoding bytes.";

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The character encoding of the input file, such as windows-1252. Text is converted to"
              + " UTF-8. Use 'bytes' to send the file unchanged (default: UTF-8, or UTF-16 if the"
              + " file has that byte order mark).")
  private String name;

  public boolean given() {
    return name != null;
  }

  public boolean raw() {
    return RAW.equalsIgnoreCase(name);
  }

  /** What the file says, in UTF-8; perhaps unchecked, see {@link #check}. */
  public InputStream utf8(InputStream in, String file) throws IOException {
    try {
      if (raw()) {
        return in;
      }
      return given() ? SavedText.utf8(in, Charset.forName(name)) : SavedText.utf8(in);
    } catch (IllegalCharsetNameException | UnsupportedCharsetException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--encoding " + name + " is not a known character encoding",
          "Use a name such as UTF-8 or windows-1252, or 'bytes' for binary data.");
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, file + " " + e.getMessage(), ADVICE);
    }
  }

  /** Throws a {@link CommandFailure} that names the line if these bytes are not text. */
  public static void check(byte[] utf8, long firstLine, String file) {
    Optional<String> fault = SavedText.fault(utf8, firstLine);
    if (fault.isPresent()) {
      throw new CommandFailure(ExitCode.USAGE, file + ": " + fault.get(), ADVICE);
    }
  }

  /** - is standard input, which stays open. */
  public static InputStream open(String file) throws IOException {
    return file.equals("-")
        ? new FilterInputStream(System.in) {
          @Override
          public void close() {}
        }
        : Files.newInputStream(Path.of(file));
  }
}
