package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.Pauses;
import java.util.Optional;

/**
 * For what any node can serve: the same node as long as it serves, so that the pages of a list,
 * which are pinned to a node, find it.
 */
public final class HomeNode implements NodeChoice {
  private final Nodes nodes;
  private final ClusterGuard guard;
  private final LeaderFinder leader;
  private volatile Node home;

  HomeNode(Nodes nodes, ClusterGuard guard, LeaderFinder leader) {
    this.guard = guard;
    this.leader = leader;
    this.nodes = nodes;
    home = nodes.random();
  }

  @Override
  public Optional<Node> pick() {
    for (int left = nodes.all().size(); left > 0; left--) {
      Node node = home;
      if (guard.allows(node.address())) {
        return Optional.of(node);
      }
      moveFrom(node);
    }
    return leader.pick();
  }

  @Override
  public long failedNanos(Node node, CallFailure failure, int tries) {
    moveFrom(node);
    return tries % nodes.all().size() == 0 ? Pauses.shortNanos() : 0;
  }

  @Override
  public void late(Node node) {
    moveFrom(node);
  }

  private synchronized void moveFrom(Node node) {
    if (home == node) {
      home = nodes.after(node);
    }
  }
}
