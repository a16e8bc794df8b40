package io.caxton.jepsen.soak;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** One run. Its input is derived from these fields, so its handler can verify every byte. */
record Job(String id, Kind kind, long dueWallMillis, int inputBytes, long seed) {
  /** What the handler does after it has verified its input. */
  enum Kind {
    SIGNAL,
    TIMER,
    CHILD,
    STREAM,
    FAIL
  }

  /** Reads the header of an input, and returns nothing unless the whole input matches it. */
  static Optional<Job> verified(String input) {
    String[] words = input.split(" ", 6);
    try {
      Job job =
          new Job(
              words[0],
              Kind.valueOf(words[1]),
              Long.parseLong(words[2]),
              Integer.parseInt(words[3]),
              Long.parseLong(words[4]));
      return job.input().equals(input) ? Optional.of(job) : Optional.empty();
    } catch (IllegalArgumentException | IndexOutOfBoundsException corrupt) {
      return Optional.empty();
    }
  }

  /** Random text that takes {@code inputBytes} as JSON, including the quotes. */
  String input() {
    byte[] filler = new byte[inputBytes * 3 / 4];
    new SplittableRandom(seed).nextBytes(filler);
    return (result() + " " + Base64.getUrlEncoder().encodeToString(filler))
        .substring(0, inputBytes - 2);
  }

  String result() {
    return id + " " + kind + " " + dueWallMillis + " " + inputBytes + " " + seed;
  }

  List<String> output() {
    return IntStream.range(0, 20).mapToObj(part -> (id + "/" + part + " ").repeat(20)).toList();
  }
}
