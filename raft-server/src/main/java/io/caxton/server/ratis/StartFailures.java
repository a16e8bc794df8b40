package io.caxton.server.ratis;

import io.caxton.server.ratis.disk.LostDiskException;
import java.net.BindException;
import java.nio.file.FileSystemException;

/** Says why the log could not start, in a line an operator can act on. */
final class StartFailures {
  private StartFailures() {}

  static IllegalStateException of(RatisOptions options, Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null && !(cause instanceof LostDiskException)) {
      cause = cause.getCause();
    }
    if (cause instanceof BindException) {
      return new IllegalStateException(
          "the Raft port "
              + options.self().getRaftAddress()
              + " cannot be opened: "
              + cause.getMessage(),
          thrown);
    }
    return new IllegalStateException(
        "the Raft log in " + options.directory() + " cannot be opened: " + what(cause), thrown);
  }

  /** Some exceptions say what happened only by their name. */
  private static String what(Throwable cause) {
    boolean onlyNamesAFile = cause instanceof FileSystemException file && file.getReason() == null;
    return cause.getMessage() == null || onlyNamesAFile ? cause.toString() : cause.getMessage();
  }
}
