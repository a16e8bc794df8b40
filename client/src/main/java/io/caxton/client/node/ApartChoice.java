package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.Pauses;
import java.util.Optional;

/**
 * For calls that need no session: the leader or, if they allow it and none is found, a node that is
 * apart.
 */
public record ApartChoice(LeaderFinder leader, HomeNode home, boolean allowsApart)
    implements NodeChoice {
  /** Never empty: while nobody leads, a node may turn out to be apart at any moment. */
  @Override
  public Optional<Node> pick() {
    Optional<Node> apart = allowsApart ? leader.apartNode() : Optional.empty();
    return apart.or(leader::pick).or(home::pick);
  }

  @Override
  public long failedNanos(Node node, CallFailure failure, int tries) {
    leader.notApart(node);
    home.failedNanos(node, failure, tries);
    leader.failedNanos(node, failure, tries);
    return tries == 1 ? 0 : Pauses.longNanos();
  }

  @Override
  public void late(Node node) {
    leader.notApart(node);
    home.late(node);
    leader.late(node);
  }

  @Override
  public boolean hasOneLog() {
    return false;
  }
}
