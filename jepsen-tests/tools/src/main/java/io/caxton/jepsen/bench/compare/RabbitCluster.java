package io.caxton.jepsen.bench.compare;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.caxton.client.cluster.Children;
import io.caxton.client.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * RabbitMQ nodes on loopback, with a port mapper of their own: one that runs here is not touched.
 */
final class RabbitCluster {
  private static final Duration START = Duration.ofMinutes(2);
  private static final long LOOK_MILLIS = 100;

  private final Path program;
  private final Path dir;
  private final Children children;
  private final FreePorts free = new FreePorts();
  private final int mapperPort = free.next();
  private final List<Integer> ports = new ArrayList<>();
  private final List<Long> pids = new ArrayList<>();

  /**
   * @param children the nodes end with them
   */
  RabbitCluster(Path program, Path dir, Children children) {
    this.program = program;
    this.dir = dir;
    this.children = children;
  }

  /** Returns when all take connections. */
  void start(int nodes) throws IOException, InterruptedException {
    children.start(
        new ProcessBuilder("epmd", "-address", "127.0.0.1", "-port", Integer.toString(mapperPort)));
    Files.writeString(dir.resolve("plugins"), "[].");
    for (int node = 0; node < nodes; node++) {
      ports.add(free.next());
      Path home = Files.createDirectory(dir.resolve("r" + node));
      Process process = children.start(node(node, home));
      await(node, process, home.resolve("log"));
      pids.add(process.pid());
    }
  }

  private ProcessBuilder node(int node, Path home) throws IOException {
    Path config =
        Files.writeString(
            home.resolve("rabbitmq.conf"),
            """
            listeners.tcp.1 = 127.0.0.1:%d
            cluster_formation.peer_discovery_backend = classic_config
            cluster_formation.classic_config.nodes.1 = r0@localhost
            cluster_formation.classic_config.nodes.2 = r%d@localhost
            """
                .formatted(ports.get(node), node));
    ProcessBuilder builder =
        new ProcessBuilder(program.toString())
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(home.resolve("log").toFile());
    Map<String, String> environment = builder.environment();
    environment.put("HOME", dir.toString());
    environment.put("ERL_EPMD_PORT", Integer.toString(mapperPort));
    environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
    // With it the script becomes the server, and a kill reaches that.
    environment.put("RUNNING_UNDER_SYSTEMD", "true");
    environment.put("RABBITMQ_NODENAME", "r" + node + "@localhost");
    environment.put("RABBITMQ_DIST_PORT", Integer.toString(free.next()));
    environment.put("RABBITMQ_CONF_ENV_FILE", home.resolve("none").toString());
    environment.put("RABBITMQ_CONFIG_FILE", config.toString());
    environment.put("RABBITMQ_ENABLED_PLUGINS_FILE", dir.resolve("plugins").toString());
    environment.put("RABBITMQ_MNESIA_BASE", home.toString());
    environment.put("RABBITMQ_LOG_BASE", home.toString());
    environment.put(
        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}");
    return builder;
  }

  private void await(int node, Process process, Path log) throws IOException, InterruptedException {
    long until = System.nanoTime() + START.toNanos();
    while (true) {
      try {
        connect(node).close();
        return;
      } catch (IOException notYet) {
        if (process.waitFor(LOOK_MILLIS, TimeUnit.MILLISECONDS) || System.nanoTime() - until > 0) {
          throw new IOException("RabbitMQ did not start:\n" + Files.readString(log), notYet);
        }
      }
    }
  }

  Connection connect(int node) throws IOException {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setHost("127.0.0.1");
    factory.setPort(ports.get(node));
    factory.setAutomaticRecoveryEnabled(false);
    try {
      return factory.newConnection();
    } catch (TimeoutException late) {
      throw new IOException(late);
    }
  }

  List<Long> pids() {
    return List.copyOf(pids);
  }
}
