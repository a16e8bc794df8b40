package io.caxton.server.apart;

import io.caxton.state.apart.Sums;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.Dot;
import io.caxton.v1.KeptCall;
import io.caxton.v1.VersionVector;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Kept calls on their way to another node. */
final class Batches {
  /** Beyond its first call, which may have 2 MiB. */
  static final int BYTES_MAX = 512 << 10;

  private Batches() {}

  /** The first of the calls: one at least, and no more than so many changes and steps. */
  static List<KeptCall> first(List<KeptCall> calls, int itemsMax) {
    long bytes = 0;
    long items = 0;
    for (int i = 0; i < calls.size(); i++) {
      KeptCall call = calls.get(i);
      bytes += call.getSerializedSize();
      items += Sums.items(call);
      if (i > 0 && (bytes > BYTES_MAX || items > itemsMax)) {
        return calls.subList(0, i);
      }
    }
    return calls;
  }

  static List<KeptCall> notIn(VersionVector version, List<KeptCall> calls) {
    return calls.stream().filter(call -> !VersionVectors.has(version, call.getDot())).toList();
  }

  /** What these versions have together, of the origins of the calls. */
  static VersionVector within(List<KeptCall> calls, VersionVector... versions) {
    Set<String> origins = new HashSet<>();
    calls.forEach(call -> origins.add(call.getDot().getOrigin()));
    VersionVector has = VersionVector.getDefaultInstance();
    for (VersionVector version : versions) {
      has =
          union(
              has,
              version.getDotsList().stream()
                  .filter(dot -> origins.contains(dot.getOrigin()))
                  .toList());
    }
    return has;
  }

  static VersionVector union(VersionVector version, List<Dot> dots) {
    VersionVector all = version;
    for (Dot dot : dots) {
      all = VersionVectors.has(all, dot) ? all : VersionVectors.with(all, dot);
    }
    return all;
  }
}
