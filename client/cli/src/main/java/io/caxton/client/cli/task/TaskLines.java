package io.caxton.client.cli.task;

import com.google.protobuf.ByteString;
import io.caxton.client.cli.text.Encoding;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * The payloads in a file of lines, whichever way these end; lines of spaces only are passed over.
 */
final class TaskLines implements AutoCloseable {
  private final String file;
  private final Encoding encoding;
  private final InputStream in;
  private long number;
  private long blank;
  private boolean afterReturn;

  TaskLines(String file, Encoding encoding) throws IOException {
    this.file = file;
    this.encoding = encoding;
    in = new BufferedInputStream(encoding.utf8(Encoding.open(file), file));
  }

  /** Empty after the last one. */
  Optional<ByteString> next() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (true) {
      int one = in.read();
      if (one == '\n' && afterReturn) {
        afterReturn = false;
        continue;
      }
      afterReturn = one == '\r';
      if (one >= 0 && one != '\n' && one != '\r') {
        line.write(one);
        continue;
      }
      if (one >= 0 || line.size() > 0) {
        number++;
        byte[] bytes = line.toByteArray();
        if (!isBlank(bytes)) {
          if (!encoding.raw()) {
            Encoding.check(bytes, number, file);
          }
          return Optional.of(ByteString.copyFrom(bytes));
        }
        blank++;
        line.reset();
      }
      if (one < 0) {
        return Optional.empty();
      }
    }
  }

  /** Lines passed over so far. */
  long blank() {
    return blank;
  }

  private static boolean isBlank(byte[] line) {
    for (byte one : line) {
      if (one != ' ' && one != '\t') {
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
