package io.caxton.jepsen.soak;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The live heap and the size of the data directory of each node, after a wave has been purged. */
record Usage(Map<String, Long> heapMib, Map<String, Long> diskMib) {
  /** A tenth of the heap, for caches and requests in flight. */
  private static final long HEAP_SLACK_MIB = 48;

  /** The Raft log of two snapshots. */
  private static final long DISK_SLACK_MIB = 128;

  /** Describes how this sample exceeds the first half of the earlier ones, if it does. */
  Optional<String> growthSince(List<Usage> earlier) {
    List<Usage> firstHalf = earlier.subList(0, (earlier.size() + 1) / 2);
    return growth("heap", Usage::heapMib, HEAP_SLACK_MIB, firstHalf)
        .or(() -> growth("disk", Usage::diskMib, DISK_SLACK_MIB, firstHalf));
  }

  private Optional<String> growth(
      String what, Function<Usage, Map<String, Long>> sizes, long slack, List<Usage> firstHalf) {
    // Nodes change roles, so each is compared with the largest of them.
    long level =
        firstHalf.stream()
            .mapToLong(one -> Collections.max(sizes.apply(one).values()))
            .max()
            .orElseThrow();
    return sizes.apply(this).entrySet().stream()
        .filter(node -> node.getValue() > level + slack)
        .findFirst()
        .map(
            node ->
                "the %s use of %s grew to %d MiB, from at most %d MiB in the first half"
                    .formatted(what, node.getKey(), node.getValue(), level));
  }
}
