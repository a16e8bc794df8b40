package io.caxton.text;

import io.caxton.v1.Apartness;
import java.time.Instant;

/** A split, for people. */
public final class ApartText {
  private ApartText() {}

  /** Such as "n4 and n5 are apart from the majority since 2026-03-01T10:00:00Z". */
  public static String of(Apartness part) {
    return String.join(" and ", part.getNodeIdsList())
        + (part.getNodeIdsCount() == 1 ? " has" : " have")
        + " been partitioned from the majority since "
        + Instant.ofEpochSecond(part.getSinceWallMillis() / 1_000);
  }
}
