package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import java.util.Optional;

/**
 * For calls that need no session: the leader or, if they allow it and none is found, a node that is
 * apart.
 */
public record ApartChoice(LeaderFinder leader, boolean allowsApart) implements NodeChoice {
  /** A node that is apart may answer a search sooner than the leader does. */
  private static final long SEARCH_NANOS = 500_000_000;

  @Override
  public Optional<Node> pick() {
    Optional<Node> apart =
        allowsApart && leader.leaderlessNanos() > SEARCH_NANOS
            ? leader.apartNode()
            : Optional.empty();
    return apart.or(leader::pick);
  }

  @Override
  public long failedNanos(Node node, CallFailure failure, int tries) {
    leader.notApart(node);
    return leader.failedNanos(node, failure, tries);
  }

  @Override
  public void late(Node node) {
    leader.notApart(node);
    leader.late(node);
  }

  @Override
  public boolean hasOneLog() {
    return false;
  }
}
