package io.caxton.client.writer;

import java.util.UUID;

/** Names calls that have no session. Thread-safe. */
public final class Writer {
  /** Each call that does not count leaves a gap in the numbers, which the cluster has to keep. */
  private static final int GAPS_MAX = 100;

  /** A call's name. */
  public record Name(String writer, long number) {}

  private String writer = "";
  private long number;
  private int gaps;

  public synchronized Name next() {
    if (writer.isEmpty() || gaps >= GAPS_MAX) {
      writer = UUID.randomUUID().toString();
      number = 0;
      gaps = 0;
    }
    return new Name(writer, ++number);
  }

  public synchronized void failed() {
    gaps++;
  }
}
