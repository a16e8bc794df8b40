package io.caxton.state.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Task;
import org.junit.jupiter.api.Test;

class ChangeRingTest {
  private static final int KEPT = 200;

  @Test
  void shouldKeepEachChangeWholeUntilItIsDroppedAndGiveNoneAfter() {
    ChangeRing ring = new ChangeRing(KEPT);
    for (long serial = 0; serial < 5_000; serial++) {
      if (ring.size() == KEPT) {
        long oldest = ring.first();
        // Every other one is not read before: what was read is remembered.
        if (oldest % 2 == 0) {
          assertThat(ring.get(oldest).resource()).isEqualTo(task(oldest));
          ring.dropFirst();
        } else {
          ring.dropFirst();
          assertThat(ring.get(oldest)).isNull();
        }
        assertThat(ring.positionOf(oldest)).isEqualTo(-1);
      }
      ring.add(serial + 1, "f", false, task(serial));
    }
  }

  /** Large ones after small ones: the writer would overtake what is still kept in a slab. */
  private static Task task(long serial) {
    int length = serial % 1_000 < 700 ? 300 : 6_000;
    return Task.newBuilder().setRevision(serial).setProgress("p".repeat(length)).build();
  }
}
