package io.caxton.server.storage;

import io.caxton.server.storage.PeerIdentity.Answer;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a joining node has heard enough peers to trust that its id is new. One peer alone
 * may have missed that the node was added, voted, and lost its disk.
 *
 * @param listed the number of configured peers
 * @param answers by node id, from the peers that belong to the cluster or wait to be added to it
 */
record JoinQuorum(int listed, Map<String, Answer> answers, PeerIdentity peers) {
  boolean isReached() {
    return responded() * 2 > listed || answers.values().stream().anyMatch(this::heardAllMembersOf);
  }

  /** A node that waits to be added knows only itself, so it must not complete a majority. */
  private long responded() {
    return answers.values().stream()
        .filter(answer -> listed == 1 || !answer.members().equals(Set.of(answer.nodeId())))
        .count();
  }

  /**
   * The peers may include future members, as after a rescue. They do not matter if every member
   * responded and none knows a further one, because a membership change needs these members.
   */
  private boolean heardAllMembersOf(Answer witness) {
    Set<String> members = witness.members();
    return members.contains(witness.nodeId())
        && answers.keySet().containsAll(members)
        && members.stream()
            .map(id -> answers.get(id).members())
            .allMatch(known -> !known.isEmpty() && members.containsAll(known))
        && peers.isVoter(witness)
        // The witness may have become a voter since it reported its members.
        && peers.ask(witness.nodeId()).filter(witness::equals).isPresent();
  }
}
