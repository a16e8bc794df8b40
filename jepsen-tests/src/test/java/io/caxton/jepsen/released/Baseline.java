package io.caxton.jepsen.released;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What released builds offer, one fact a line: "SUBJECT: WHAT IT IS". Builds after them may add
 * facts, and neither drop nor change one.
 *
 * @param advice what to do instead of a change, one sentence
 */
record Baseline(String name, String advice) {
  /** Set when a build is released: its new facts are written to the files, to be kept from then. */
  static final boolean ADD = Boolean.getBoolean("caxton.released.add");

  private static final String BETWEEN = ": ";

  private Path file() {
    return Path.of(System.getProperty("caxton.home"), "jepsen-tests/src/released", name + ".txt");
  }

  SortedMap<String, String> facts() {
    SortedMap<String, String> facts = new TreeMap<>();
    try {
      if (!ADD || Files.exists(file())) {
        for (String line : Files.readAllLines(file())) {
          int end = line.indexOf(BETWEEN);
          facts.put(line.substring(0, end), line.substring(end + BETWEEN.length()));
        }
      }
      return facts;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Fails, naming each fact that does not hold any more. */
  void assertKeptBy(Map<String, String> today) {
    SortedMap<String, String> released = facts();
    List<String> broken = new ArrayList<>();
    released.forEach(
        (subject, was) -> {
          String is = today.get(subject);
          if (is == null) {
            broken.add(subject + BETWEEN + was + "  <- is gone");
          } else if (!is.equals(was)) {
            broken.add(subject + BETWEEN + was + "  <- has become: " + is);
          }
        });
    if (!broken.isEmpty()) {
      throw new AssertionError(
          "this build breaks what was released, and what others built on it:\n  "
              + String.join("\n  ", broken)
              + "\n"
              + advice
              + " More: docs/internals/extending.md, \"What is released stays\".");
    }
    if (ADD) {
      released.putAll(today);
      write(released);
    }
  }

  private void write(SortedMap<String, String> facts) {
    try {
      Files.writeString(
          file(),
          facts.entrySet().stream()
              .map(fact -> fact.getKey() + BETWEEN + fact.getValue() + "\n")
              .collect(joining()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
