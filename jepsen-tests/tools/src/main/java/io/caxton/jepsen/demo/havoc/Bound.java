package io.caxton.jepsen.demo.havoc;

import io.caxton.client.console.Range;

/** What a number on the command line is unless told otherwise, and what it may be. */
public record Bound(int usual, int min, int max) {
  void check(String option, int value) {
    Range.check(option, value, min, max);
  }
}
