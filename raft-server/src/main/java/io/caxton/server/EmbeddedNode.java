package io.caxton.server;

import io.caxton.server.config.Config;
import io.caxton.server.error.StartException;
import io.caxton.server.node.NodeServer;
import io.caxton.server.node.Surroundings;
import io.caxton.server.node.time.TimeLapse;
import io.caxton.state.limit.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * A cluster of one node within another program, such as a test: on free ports of this machine only,
 * and with a time of its own that can be moved on. Nothing of it outlives the program.
 */
public final class EmbeddedNode implements AutoCloseable {
  private static final long START_NANOS_MAX = 30_000_000_000L;
  private static final long LOOK_NANOS = 1_000_000;

  private final NodeServer node;
  private final TimeLapse time;

  private EmbeddedNode(Path directory, Instant now) {
    long aheadMillis = now.toEpochMilli() - System.currentTimeMillis();
    node =
        new NodeServer(
            config(directory),
            new Surroundings(() -> System.currentTimeMillis() + aheadMillis, true));
    time = node.timeLapse();
  }

  /**
   * Returns when it serves.
   *
   * @param directory empty, for what does not fit into memory
   * @param now what time it is there
   * @throws IllegalStateException saying why it did not start
   */
  public static EmbeddedNode start(Path directory, Instant now) {
    EmbeddedNode embedded = new EmbeddedNode(directory, now);
    try {
      embedded.node.start();
      embedded.awaitReady();
      return embedded;
    } catch (RuntimeException | Error e) {
      embedded.close();
      throw e;
    }
  }

  private static Config config(Path directory) {
    String anyPort = "127.0.0.1:0";
    return Config.read(
        Optional.empty(),
        Map.of(),
        Map.of(
            "data-dir",
            directory.toString(),
            "bootstrap",
            "true",
            "peers",
            "n1=" + anyPort + "/" + anyPort,
            "client-address",
            anyPort,
            "raft-address",
            anyPort,
            "admin-address",
            anyPort,
            "disk-free-bytes-min",
            "0",
            // Nothing is gained by waiting for company: no disk is written to.
            "records-in-flight-max",
            "64"));
  }

  private void awaitReady() {
    long began = System.nanoTime();
    while (!node.serves(FeatureLevel.NEWEST)) {
      if (System.nanoTime() - began > START_NANOS_MAX) {
        throw new StartException("the embedded node did not become ready within 30 seconds");
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /** host:port for clients. */
  public String address() {
    return node.clientAddress();
  }

  /** host:port of the console and the API as HTTP and JSON. */
  public String adminAddress() {
    return node.adminAddress();
  }

  /** What time it is in the cluster. */
  public Instant now() {
    return Instant.ofEpochMilli(time.wallMillis());
  }

  /**
   * Lets so much time pass. It stands still whenever something is due, until that is done, and
   * while connected agents work. Those live on; the leases of all others end.
   *
   * @param patience an agent that works for longer without a pause is not waited for any more
   */
  public void advance(Duration time, Duration patience) {
    this.time.pass(time, patience);
  }

  /** The agent counts as dead from now on: its lease ends when time passes. */
  public void silence(String agentId) {
    time.silence(agentId);
  }

  @Override
  public void close() {
    node.close();
  }
}
