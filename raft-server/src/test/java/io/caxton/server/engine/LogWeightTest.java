package io.caxton.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.v1.Record;
import org.junit.jupiter.api.Test;

class LogWeightTest {
  private static final Record SMALL = Record.newBuilder().setTick(1).build();

  @Test
  void shouldReachTheDefaultBoundWithSixteenThousandSmallRecords() {
    assertThat((64 << 20) / LogWeight.bytes(SMALL, 64 << 20)).isEqualTo(16_384);
  }

  @Test
  void shouldNotReachALowBoundSooner() {
    assertThat((1 << 20) / LogWeight.bytes(SMALL, 1 << 20)).isEqualTo(16_384);
  }
}
