package io.caxton.jepsen.bench.capacity;

/** The size and shape of one measurement. {@link CapacityBench} describes the values. */
record Workload(int size, int payloadBytes, int orderingKeys, int marginSeconds, int readEvery) {
  Workload tenth() {
    return new Workload(size / 10, payloadBytes, orderingKeys, marginSeconds, readEvery);
  }

  boolean readsHistoryOf(int number) {
    return number % readEvery == 0;
  }
}
