package io.caxton.server.grpc;

import io.caxton.server.apart.Apart;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.engine.Engine;
import io.caxton.server.grpc.call.Admission;
import io.caxton.server.grpc.stream.StreamLimit;
import io.caxton.text.ApartText;
import io.caxton.v1.ServiceHealth;
import java.util.List;
import java.util.Optional;

/** Which services of this node work now, and why the others do not. Thread-safe. */
final class Health {
  private final Consensus consensus;
  private final Engine engine;
  private final Admission admission;
  private final StreamLimit streams;
  private final Apart apart;

  Health(
      Consensus consensus, Engine engine, Admission admission, StreamLimit streams, Apart apart) {
    this.consensus = consensus;
    this.engine = engine;
    this.admission = admission;
    this.streams = streams;
    this.apart = apart;
  }

  /**
   * @param ready whether the node has caught up with a leader
   */
  List<ServiceHealth> of(boolean ready) {
    Optional<String> node = ready ? Optional.empty() : Optional.of(whyNotReady());
    return List.of(
        service("writes", node.or(admission::whyNoNewWork)),
        service("reads", node),
        service("claims", node),
        service("streams", node.or(streams::whyFull)),
        service("snapshots", engine.snapshotFailures().last()));
  }

  private String whyNotReady() {
    if (engine.inDoubt()) {
      return "this node's state diverged from the majority's and is being replaced with a "
          + "copy from another node";
    }
    return consensus
        .status()
        .leaderId()
        .map(leader -> "this node has not caught up with the log of leader " + leader)
        .orElseGet(
            () ->
                "no leader: a majority of the nodes must be running and able to reach each "
                    + "other"
                    + apart.now().map(part -> "; " + ApartText.of(part)).orElse(""));
  }

  private static ServiceHealth service(String name, Optional<String> cause) {
    return ServiceHealth.newBuilder()
        .setService(name)
        .setServing(cause.isEmpty())
        .setCause(cause.orElse(""))
        .build();
  }
}
