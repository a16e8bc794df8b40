package io.caxton.jepsen.nemesis;

import io.caxton.jepsen.node.ReleasedBuild;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Every nemesis, in the order of --list; made anew each time, since one may keep what it did. */
public final class Nemeses {
  /** Everything mixed. */
  public static final String ALL_NAME = "all";

  private Nemeses() {}

  public static List<Nemesis> all() {
    return List.of(
        new Kill(),
        new Pause(),
        new Partition(),
        new Split(),
        new Island(),
        new Loss(),
        new Delay(),
        new Clock(),
        new Drift(),
        new PowerLoss(),
        new DiskFull(),
        new DiskError(),
        new SlowDisk(),
        new HungDisk(),
        new Corrupt(),
        new Transfer(),
        new Upgrade(ReleasedBuild.FIRST),
        new Upgrade(ReleasedBuild.SECOND),
        new Upgrade(ReleasedBuild.THIRD));
  }

  /** What {@link #ALL_NAME} stands for: all that hurt today's build and no other. */
  public static List<Nemesis> mixed() {
    return all().stream().filter(nemesis -> nemesis.foundedBy().isEmpty()).toList();
  }

  public static Optional<Nemesis> named(String name) {
    return all().stream().filter(nemesis -> nemesis.name().equals(name)).findFirst();
  }

  /** Those of a list with commas; "all" is everything mixed. */
  public static List<Nemesis> of(String names) {
    if (names.equals("none") || names.isBlank()) {
      return List.of();
    }
    if (names.equals(ALL_NAME)) {
      return mixed();
    }
    List<Nemesis> chosen = new ArrayList<>();
    for (String name : names.split(",")) {
      chosen.add(
          named(name.strip())
              .orElseThrow(() -> new IllegalArgumentException("no nemesis '" + name + "'")));
    }
    return chosen;
  }
}
