package io.caxton.jepsen.nemesis;

import io.caxton.jepsen.node.ReleasedBuild;
import io.caxton.jepsen.node.TestNode;
import io.caxton.v1.RaiseFeatureLevelRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * The rolling upgrade of docs/how-to/upgrade.md, one step with each fault. Some nodes go to today's
 * build and back to the released one, then all go to today's, the feature level is raised, and the
 * released build must refuse the data. After that nodes are only restarted. One instance is one
 * upgrade.
 */
final class Upgrade implements Nemesis {

  private static final Duration STOP = Duration.ofSeconds(30);

  private enum Step {
    UPGRADE,
    GO_BACK,
    RAISE_LEVEL,
    TRY_RELEASED
  }

  private final Deque<Step> ahead = new ArrayDeque<>();
  private final ReleasedBuild released;
  private boolean planned;

  Upgrade(ReleasedBuild released) {
    this.released = released;
  }

  @Override
  public String name() {
    return released == ReleasedBuild.FIRST ? "upgrade" : "upgrade-" + released.commit();
  }

  @Override
  public String description() {
    return "nodes begin with the released build "
        + released.commit()
        + " and are upgraded one by one, some after going back once; then the level is raised";
  }

  @Override
  public Optional<ReleasedBuild> foundedBy() {
    return Optional.of(released);
  }

  @Override
  public Fault begin(Stage stage, Random random) {
    if (!planned) {
      plan(stage.nodes().size(), random);
    }
    Step step = ahead.isEmpty() ? Step.UPGRADE : ahead.peek();
    Fault fault =
        switch (step) {
          case UPGRADE -> restart(stage, Optional.empty(), "upgrades", random);
          case GO_BACK -> restart(stage, Optional.of(released), "downgrades", random);
          case RAISE_LEVEL -> raiseLevel(stage);
          case TRY_RELEASED -> tryReleased(stage, random);
        };
    ahead.poll();
    return fault;
  }

  private void plan(int nodes, Random random) {
    int doubted = 1 + random.nextInt(nodes);
    ahead.addAll(Collections.nCopies(doubted, Step.UPGRADE));
    ahead.addAll(Collections.nCopies(doubted, Step.GO_BACK));
    ahead.addAll(Collections.nCopies(nodes, Step.UPGRADE));
    ahead.addAll(List.of(Step.RAISE_LEVEL, Step.TRY_RELEASED));
    planned = true;
  }

  private Fault restart(Stage stage, Optional<ReleasedBuild> build, String counter, Random random) {
    TestNode node = next(stage, build, random);
    String what = "%s to %s".formatted(stage.name(node), called(build));
    stop(stage, node);
    return new Fault(
        what,
        List.of(node.id()),
        // In the longer ones it misses more entries than the others keep, and gets a snapshot.
        random.nextBoolean() ? Stage.between(0.1, 0.5, random) : Stage.between(3, 5, random),
        () -> {
          start(stage, node, build);
          stage.counters().add(counter);
          raiseTooEarly(stage);
        });
  }

  /** One that runs another build, if there is one. */
  private static TestNode next(Stage stage, Optional<ReleasedBuild> build, Random random) {
    List<TestNode> others =
        stage.nodes().stream()
            .filter(node -> node.isAlive() && !node.build().equals(build))
            .toList();
    return others.isEmpty() ? stage.anyAlive(random) : others.get(random.nextInt(others.size()));
  }

  private static void stop(Stage stage, TestNode node) {
    node.terminate();
    if (node.awaitEnd(STOP).isEmpty()) {
      stage.findings().add("%s runs on for %s after SIGTERM".formatted(node, STOP));
      node.kill();
    }
  }

  private static void start(Stage stage, TestNode node, Optional<ReleasedBuild> build) {
    node.runOn(build).start();
    Operator.awaitReady(stage, node, called(build));
    stage.compareReplicas();
  }

  private static String called(Optional<ReleasedBuild> build) {
    return build.map(ReleasedBuild::commit).orElse("today's build");
  }

  private Fault raiseLevel(Stage stage) {
    try {
      int level = raise(stage);
      if (level <= released.featureLevel()) {
        throw new IllegalStateException("still at level " + level);
      }
      stage.counters().add("level-raises");
      return new Fault(
          "feature level raised to " + level, List.of(), Duration.ZERO, stage::compareReplicas);
    } catch (StatusRuntimeException refused) {
      throw new IllegalStateException("the level was not raised", refused);
    }
  }

  private static int raise(Stage stage) {
    TestNode leader =
        stage
            .bed()
            .cluster()
            .leader()
            .orElseThrow(() -> new IllegalStateException("nobody leads now"));
    return leader
        .raw()
        .cluster()
        .raiseFeatureLevel(RaiseFeatureLevelRequest.getDefaultInstance())
        .getFeatureLevel();
  }

  /** As long as one member is of the released build, nobody can. */
  private void raiseTooEarly(Stage stage) {
    if (stage.nodes().stream().noneMatch(node -> node.build().isPresent())) {
      return;
    }
    try {
      int level = raise(stage);
      if (level > released.featureLevel()) {
        stage.findings().add("raised to level " + level + ", which not every member knows");
      }
    } catch (StatusRuntimeException | IllegalStateException refused) {
      stage.counters().add("level-raises-refused");
    }
  }

  private Fault tryReleased(Stage stage, Random random) {
    TestNode node = stage.anyAlive(random);
    String what = "%s to %s, too late".formatted(stage.name(node), released.commit());
    stop(stage, node);
    return new Fault(
        what,
        List.of(node.id()),
        Duration.ZERO,
        () -> {
          try {
            node.runOn(Optional.of(released)).startRefused(Map.of());
            stage.counters().add("released-refused");
          } catch (AssertionError runs) {
            stage.findings().add(released.commit() + " opened the data of a later level: " + runs);
            node.kill();
          }
          start(stage, node, Optional.empty());
        });
  }

  @Override
  public List<String> proofs() {
    return List.of("upgrades", "downgrades", "level-raises", "released-refused");
  }

  /** Of the longest plan for five nodes. */
  @Override
  public int faultsToBite() {
    return 17;
  }

  @Override
  public boolean isNoticed() {
    return false;
  }

  @Override
  public boolean stopsProcesses() {
    return true;
  }

  /** An operator stops a node only while all others serve. */
  @Override
  public boolean needsCalm() {
    return true;
  }

  @Override
  public boolean explains(String errorLine) {
    return errorLine.contains("not started")
        // Ratis adds this line, without the cause, if the new level is already in a snapshot.
        || errorLine.endsWith("has failed (STARTING -> EXCEPTION)")
        // The next three occur if the node was stopped before it had stored the new level.
        || errorLine.contains("a command that this version does not know")
        || errorLine.contains("and this build knows " + released.featureLevel() + ":")
        || errorLine.contains("supports levels up to " + released.featureLevel() + ":")
        // A released build reports a snapshot that its own shutdown has interrupted.
        || errorLine.endsWith("are kept: java.nio.channels.ClosedByInterruptException");
  }
}
