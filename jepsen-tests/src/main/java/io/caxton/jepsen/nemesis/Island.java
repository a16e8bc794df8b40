package io.caxton.jepsen.nemesis;

import io.caxton.jepsen.net.Link;
import io.caxton.jepsen.node.TestNode;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A minority is cut off for long enough to keep calls apart, and may die with them before it is
 * back.
 */
final class Island implements Nemesis {
  /** For nodes that start on the island. */
  private static final long AFTER_START_MILLIS = 4_000;

  @Override
  public String name() {
    return "island";
  }

  @Override
  public String description() {
    return "isolates a minority; one node or the whole minority may be killed or lose power before"
        + " the partition heals";
  }

  @Override
  public Fault begin(Stage stage, Random random) {
    List<TestNode> island = stage.some(stage.bed().minority(), random);
    List<Link> links =
        Link.between(stage.bed().hosts(island), stage.bed().hosts(stage.without(island)));
    stage.bed().net().cut(links);
    stage.counters().add("partitions");
    return new Fault(
        "island of " + stage.names(island),
        Stage.ids(island),
        Stage.between(3.5, 5, random),
        () -> {
          try {
            strike(stage, island, random);
          } finally {
            stage.bed().net().mend(links);
          }
        });
  }

  private static void strike(Stage stage, List<TestNode> island, Random random) {
    int blow = random.nextInt(4);
    List<TestNode> victims = blow == 1 ? List.of(stage.anyAlive(random)) : island;
    if (blow == 0) {
      return;
    }
    boolean power = PowerLoss.lackOfDisks(stage.bed()).isEmpty() && random.nextInt(3) > 0;
    (power ? PowerLoss.of(stage, victims, random) : Kill.of(stage, victims, random)).end().run();
    if (random.nextBoolean()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(AFTER_START_MILLIS));
    }
  }

  @Override
  public List<String> proofs() {
    return List.of("partitions", "packets-dropped");
  }

  @Override
  public boolean takesMajorities() {
    return true;
  }

  @Override
  public boolean stopsProcesses() {
    return true;
  }

  @Override
  public boolean explains(String errorLine) {
    return DiskErrors.explain(errorLine);
  }
}
