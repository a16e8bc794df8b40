package io.caxton.jepsen.released;

import io.caxton.jepsen.node.ReleasedBuild;
import java.util.List;

/** Selects the releases for tests that start servers, which take seconds for each release. */
public final class TestedReleases {
  private TestedReleases() {}

  /** Returns every release in the long tier, and otherwise only the newest. */
  public static List<ReleasedBuild> ofThisTier() {
    List<ReleasedBuild> all = List.of(ReleasedBuild.values());
    return Boolean.getBoolean("caxton.long") ? all : List.of(all.getLast());
  }
}
