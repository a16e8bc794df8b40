package io.caxton.jepsen.bench.capacity;

/** The size and shape of one measurement. {@link CapacityBench} describes the values. */
record CapacityWorkload(
    int size,
    int payloadBytes,
    int orderingKeys,
    int marginSeconds,
    int readEvery,
    int burstPercent) {
  CapacityWorkload tenth() {
    return new CapacityWorkload(
        size / 10, payloadBytes, orderingKeys, marginSeconds, readEvery, burstPercent);
  }

  boolean readsHistoryOf(int number) {
    return number % readEvery == 0;
  }
}
