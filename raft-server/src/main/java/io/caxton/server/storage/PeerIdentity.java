package io.caxton.server.storage;

import java.util.Optional;
import java.util.Set;

/** Asks another node who it is. */
@FunctionalInterface
public interface PeerIdentity {
  /**
   * @param clusterId empty while the node belongs to no cluster
   * @param bootstrapped the cluster exists, see {@link Identity#bootstrapped}
   * @param members the ids of the cluster's members as the node knows them
   * @param mark see {@link Identity#mark}
   * @param founders the ids of all nodes that the asked one would bootstrap with, itself among
   *     them; empty if it does not say
   */
  record Answer(
      String clusterId,
      String nodeId,
      boolean bootstrapped,
      Set<String> members,
      String mark,
      Set<String> founders) {}

  /** Empty if the node does not answer within a second or so. */
  Optional<Answer> ask(String nodeId);

  /** Whether the node that gave this answer confirms that it is a voting member of that cluster. */
  default boolean isVoter(Answer node) {
    return false;
  }
}
