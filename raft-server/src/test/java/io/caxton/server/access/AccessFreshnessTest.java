package io.caxton.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NodeRole;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessFreshnessTest {
  @TempDir Path directory;
  private final CompletableFuture<Boolean> onAtPeer = new CompletableFuture<>();
  private Optional<String> leader = Optional.of("n2");
  private boolean ready;
  private boolean enabled;
  private long committed = 10;
  private long applied = 5;
  private long millis;

  private AccessFreshness start() {
    return new AccessFreshness(
        new AccessFreshness.Node(
            "n1",
            this::status,
            () -> ready,
            () -> enabled,
            () -> applied,
            peer -> onAtPeer,
            () -> millis * 1_000_000),
        directory.resolve("marker"),
        60_000);
  }

  private ConsensusStatus status() {
    return new ConsensusStatus(
        NodeRole.NODE_ROLE_FOLLOWER,
        1,
        false,
        leader,
        applied,
        committed,
        new LogPosition(1, applied),
        0,
        0,
        List.of(NodeAddress.newBuilder().setNodeId("n2").build()),
        true,
        true);
  }

  private boolean decidesAfter(AccessFreshness node, long elapsedMillis) {
    millis += elapsedMillis;
    node.refresh();
    return node.outdated().isEmpty();
  }

  @Test
  void shouldServeWithoutALeaderIfAccessControlIsOffEverywhere() {
    AccessFreshness node = start();
    assertThat(decidesAfter(node, 0)).isFalse();
    onAtPeer.complete(false);
    assertThat(decidesAfter(node, 3_600_000)).isTrue();
  }

  @Test
  void shouldCatchUpCompletelyIfAPeerHasAccessControlOn() {
    onAtPeer.complete(true);
    ready = true;
    AccessFreshness node = start();
    assertThat(decidesAfter(node, 0)).isFalse();
    applied = committed;
    assertThat(decidesAfter(node, 0)).isTrue();
  }

  @Test
  void shouldRememberAccessControlWhenRestartedFromAnOlderSnapshot() {
    onAtPeer.complete(false);
    enabled = true;
    start().refresh();
    enabled = false;
    assertThat(decidesAfter(start(), 0)).isFalse();
    assertThat(start().isExpected()).isTrue();
  }

  @Test
  void shouldStopDecidingWhenItLagsOrHasBeenPartitionedForTooLong() {
    enabled = true;
    ready = true;
    applied = committed;
    AccessFreshness node = start();
    assertThat(decidesAfter(node, 0)).isTrue();
    committed++;
    assertThat(decidesAfter(node, 250)).isTrue();
    assertThat(decidesAfter(node, 750)).isFalse();
    applied = committed;
    assertThat(decidesAfter(node, 250)).isTrue();

    ready = false;
    leader = Optional.empty();
    assertThat(decidesAfter(node, 59_000)).isTrue();
    assertThat(decidesAfter(node, 2_000)).isFalse();
  }
}
