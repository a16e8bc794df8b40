package io.caxton.client.console;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Ends the process once nobody takes its output: Java ignores the signal by which other programs
 * end, and its printing classes swallow the failure.
 */
public final class StandardOutput extends OutputStream {
  /** What a shell reports for a program that ended by SIGPIPE. */
  private static final int BROKEN_PIPE = 141;

  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private final AtomicBoolean failed = new AtomicBoolean();

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) {
    try {
      out.write(bytes, from, length);
    } catch (IOException e) {
      // What runs at the end may print, too: it must not wait for itself.
      if (failed.compareAndSet(false, true)) {
        end(e);
      }
    }
  }

  private static void end(IOException failure) {
    if (isPipe(failure)) {
      System.exit(BROKEN_PIPE);
    }
    System.err.println("caxton: cannot write the output: " + failure.getMessage());
    System.exit(ExitCode.FAILED);
  }

  /**
   * The failure's text may be in the machine's language, so the system is asked where it can be.
   */
  private static boolean isPipe(IOException failure) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/1"))
          .toString()
          .matches("(pipe|socket):.*");
    } catch (IOException | UnsupportedOperationException e) {
      return String.valueOf(failure.getMessage()).contains("Broken pipe");
    }
  }
}
