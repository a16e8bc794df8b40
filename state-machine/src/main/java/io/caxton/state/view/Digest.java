package io.caxton.state.view;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.StateHeader;
import java.util.List;

/** The digest of a state: a sum over its rows, so that it does not depend on their order. */
final class Digest {
  private Digest() {}

  static long of(StateHeader header, List<FrozenTable<?>> tables) {
    return Hash64.mix(
        Hash64.of(header.toByteArray()) + tables.stream().mapToLong(FrozenTable::digest).sum());
  }
}
