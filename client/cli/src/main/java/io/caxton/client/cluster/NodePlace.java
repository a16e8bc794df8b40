package io.caxton.client.cluster;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Where one node of a local cluster listens: ports of 127.0.0.1. */
public record NodePlace(String id, int clientPort, int raftPort, int adminPort) {
  private static final String HOST = "127.0.0.1:";

  public String clientAddress() {
    return HOST + clientPort;
  }

  public String raftAddress() {
    return HOST + raftPort;
  }

  public String adminAddress() {
    return HOST + adminPort;
  }

  /** Those on which somebody listens now. */
  List<Integer> takenPorts() {
    return Stream.of(clientPort, raftPort, adminPort)
        .filter(port -> !FreePorts.isFree(port))
        .toList();
  }

  /** By port, what it is for. */
  Map<Integer, String> ports() {
    return Map.of(
        clientPort, "the clients of " + id,
        raftPort, "the Raft traffic of " + id,
        adminPort, "the console and metrics of " + id);
  }

  /** As the server's --peers wants it. */
  String asPeer() {
    return id + "=" + clientAddress() + "/" + raftAddress();
  }

  static NodePlace free(String id, FreePorts ports) {
    return new NodePlace(id, ports.next(), ports.next(), ports.next());
  }

  /** The place of the node with this number, from 1, counted up from a base port. */
  static NodePlace counted(String id, int number, int basePort) {
    int port = basePort + number - 1;
    return new NodePlace(id, port, port + 100, port + 200);
  }
}
