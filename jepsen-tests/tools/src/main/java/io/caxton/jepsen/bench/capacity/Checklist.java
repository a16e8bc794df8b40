package io.caxton.jepsen.bench.capacity;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.util.BitSet;
import java.util.Locale;

/** Verifies that each numbered item is delivered exactly once. Thread-safe. */
final class Checklist {
  private final String what;
  private final int size;
  private final BitSet seen = new BitSet();

  Checklist(String what, int size) {
    this.what = what;
    this.size = size;
  }

  synchronized void mark(int number) {
    verify(number >= 0 && number < size, "%s %d was never stored", what, number);
    verify(!seen.get(number), "%s %d was delivered twice", what, number);
    seen.set(number);
  }

  synchronized void verifyComplete() {
    int missing = seen.nextClearBit(0);
    verify(missing == size, "%s %d was never delivered", what, missing);
  }

  /** Ends the benchmark with exit code 1 unless the condition holds. */
  static void verify(boolean condition, String format, Object... arguments) {
    if (!condition) {
      throw new CommandFailure(
          ExitCode.FAILED,
          String.format(Locale.ROOT, format, arguments),
          "Run the benchmark with --keep to inspect the nodes' logs and data.");
    }
  }
}
