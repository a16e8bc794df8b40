package io.caxton.jepsen.nemesis;

import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** A disk that neither fails nor answers, as a network volume may do: who has it must not lead. */
final class HungDisk implements Nemesis {
  private static final Duration RESIGNS_WITHIN = Duration.ofSeconds(10);

  @Override
  public String name() {
    return "hung-disk";
  }

  @Override
  public String description() {
    return "fsync hangs on the leader or any node for 10 to 60 s; another node must lead";
  }

  @Override
  public Optional<String> lacks(TestBed bed) {
    return Shims.lack(bed);
  }

  @Override
  public Fault begin(Stage stage, Random random) {
    TestNode victim = stage.leaderOrAny(random);
    Duration hang = Stage.between(10, 60, random);
    long before = victim.shim().syncsDelayed();
    long began = System.nanoTime();
    victim.shim().slowSync(hang);
    return new Fault(
        "fsync hangs at " + stage.name(victim),
        List.of(victim.id()),
        hang,
        () -> end(stage, victim, before, Duration.ofNanos(System.nanoTime() - began)));
  }

  private static void end(Stage stage, TestNode victim, long syncsBefore, Duration hung) {
    boolean leads = stage.bed().cluster().leader().filter(victim::equals).isPresent();
    if (leads && hung.compareTo(RESIGNS_WITHIN) >= 0) {
      stage.findings().add("%s leads although its disk hung for %s".formatted(victim.id(), hung));
    }
    victim.shim().slowSync(Duration.ZERO);
    stage.counters().add("syncs-hung", victim.shim().syncsDelayed() - syncsBefore);
  }

  @Override
  public List<String> proofs() {
    return List.of("syncs-hung");
  }

  /** Of three nodes one is as good as gone, and it would share its delay with a slow disk. */
  @Override
  public boolean needsCalm() {
    return true;
  }
}
