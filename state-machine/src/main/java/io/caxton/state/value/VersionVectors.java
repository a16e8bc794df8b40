package io.caxton.state.value;

import io.caxton.v1.Dot;
import io.caxton.v1.VersionVector;

/** Version vectors. Each origin numbers what it keeps, so one number says what of it is there. */
public final class VersionVectors {
  private VersionVectors() {}

  public static boolean has(VersionVector version, Dot dot) {
    // The newest origins stand last.
    for (int i = version.getDotsCount() - 1; i >= 0; i--) {
      Dot last = version.getDots(i);
      if (last.getOrigin().equals(dot.getOrigin())) {
        return last.getNumber() >= dot.getNumber();
      }
    }
    return false;
  }

  public static boolean hasAll(VersionVector version, VersionVector other) {
    return other.getDotsList().stream().allMatch(dot -> has(version, dot));
  }

  /** With the dot, which it does not have yet, in the last place. */
  public static VersionVector with(VersionVector version, Dot dot) {
    VersionVector.Builder more = version.toBuilder();
    for (int i = version.getDotsCount() - 1; i >= 0; i--) {
      if (version.getDots(i).getOrigin().equals(dot.getOrigin())) {
        more.removeDots(i);
        break;
      }
    }
    return more.addDots(dot).build();
  }
}
