package io.caxton.client.cli;

import io.caxton.client.console.ExitCode;
import java.io.PrintWriter;
import java.util.Optional;

/**
 * Arguments that are not UTF-8, such as file names of old disks: Java has put another character in
 * the place of what it could not read, and what was typed is lost.
 */
final class LostLetters {
  private static final char LOST = '\ufffd';

  private LostLetters() {}

  /** The exit code if one of them is so; it has been told then. */
  static Optional<Integer> refuse(String[] args, PrintWriter err) {
    for (String arg : args) {
      if (arg.indexOf(LOST) >= 0) {
        err.println("caxton: the argument '" + arg + "' is not UTF-8");
        err.println("  Use --payload-file for a binary payload. File names must be UTF-8.");
        return Optional.of(ExitCode.USAGE);
      }
    }
    return Optional.empty();
  }
}
