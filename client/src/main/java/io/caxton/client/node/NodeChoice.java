package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.Pauses;
import java.util.Optional;

/** Which node a request goes to. */
public interface NodeChoice {
  /** Where the next try goes; empty: nobody is known to lead, wait for the leader finder. */
  Optional<Node> pick();

  /**
   * The node said that it cannot serve this, or is not connected. Answers how long to wait before
   * the next {@link #pick}.
   */
  long failedNanos(Node node, CallFailure failure, int tries);

  /** The node did not answer in time. */
  void late(Node node);

  /** True if only the first node will do: then one try is all there is. */
  default boolean onlyOneTry() {
    return false;
  }

  /**
   * False if a refusal by the cluster's log says nothing of an earlier try, which may be kept
   * apart.
   */
  default boolean hasOneLog() {
    return true;
  }

  /** This node and no other. */
  record At(Node node) implements NodeChoice {
    @Override
    public Optional<Node> pick() {
      return Optional.of(node);
    }

    @Override
    public long failedNanos(Node failed, CallFailure failure, int tries) {
      return Pauses.shortNanos();
    }

    @Override
    public void late(Node late) {}

    @Override
    public boolean onlyOneTry() {
      return true;
    }
  }
}
