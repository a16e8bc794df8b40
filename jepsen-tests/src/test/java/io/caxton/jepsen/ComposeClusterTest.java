package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.caxton.jepsen.ContainerNetwork.Container;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the services of the rendered Compose file. */
class ComposeClusterTest extends ContainerTestBase {
  private final List<Container> nodes = new ArrayList<>();
  private JsonObject services;

  @BeforeEach
  void render() {
    services = tools.composeServices();
  }

  @Test
  void shouldServeAfterNodesSwapAddresses() throws Exception {
    // given a cluster, and a client that cannot resolve its names
    start(1, 2, 3);
    publish();
    assertThat(nodes.getFirst().run("cat /proc/1/cmdline")).contains("-Xmx480m");
    Path hosts = Files.createFile(folder.resolve("client-hosts"));
    network
        .start(
            spec("n1")
                .withArguments(
                    "task submit hello --id=first --timeout=1m"
                        + " --addresses=10.0.0.1,10.0.0.2,10.0.0.3"),
            100,
            hosts)
        .awaitExit(0);

    // when every name leads to the wrong node for a while
    for (Container node : nodes) {
      node.stop();
    }
    start(2, 3, 1);
    nodes.forEach(ComposeClusterTest::awaitThreeConnections);
    assertThat(healthy(nodes.getFirst())).isFalse();
    publish();

    // then every node forwards linearizable reads again

    for (Container node : nodes) {
      String url = "http://" + node.address() + ":7201/v1/tasks/get?task_id=first";
      eventually(
          () ->
              assertThat(
                      network.status(
                          "-H", "Host: localhost:7201", "-H", "Origin: http://localhost:7201", url))
                  .isEqualTo("200"));
    }

    // and a client recovers from names that all led to one follower
    String status = nodes.getFirst().exec(List.of("caxton", "cluster", "status")).output();
    Container follower = nodes.get(status.matches("(?s).*n1 +LEADER.*") ? 1 : 0);
    Files.writeString(hosts, follower.address() + " n1 n2 n3\n");
    Container agent =
        network.start(spec("n1").withArguments("agent run --timeout=1m -- tr a-z A-Z"), 100, hosts);
    awaitThreeConnections(agent);
    Files.writeString(hosts, Files.readString(network.hosts()));
    assertThat(follower.run("timeout 60 caxton task await first")).contains("HELLO");
  }

  @Test
  void shouldWaitForTheNameOnWhichItListens() throws Exception {
    Container node =
        network.start(
            spec("n1")
                .withArguments(
                    "server --peers=n1=n1:7001/n1:7101 --client-address=n1:7001"
                        + " --raft-address=n1:7101"),
            1);
    eventually(() -> assertThat(node.log()).contains("n1:7001 does not resolve yet"));
    nodes.add(node);
    publish();
  }

  private void start(int... numbers) throws IOException {
    nodes.clear();
    for (int number : numbers) {
      nodes.add(network.start(spec("n" + (nodes.size() + 1)), number));
    }
    nodes.forEach(node -> node.awaitProgram("java"));
  }

  /** Points the names at the nodes, and waits for their health checks. */
  private void publish() throws IOException {
    for (int i = 0; i < nodes.size(); i++) {
      network.publish("n" + (i + 1), nodes.get(i).address());
    }
    eventually(() -> assertThat(nodes).allMatch(this::healthy));
  }

  private boolean healthy(Container node) {
    List<String> test =
        ContainerSpec.strings(
            services.getAsJsonObject("n1").getAsJsonObject("healthcheck").get("test"));
    return node.exec(test.subList(1, test.size())).ok();
  }

  private static void awaitThreeConnections(Container container) {
    container.awaitProgram("java");
    eventually(
        () ->
            assertThat(container.run("ss -Htn state established dport = :7001").lines())
                .hasSizeGreaterThanOrEqualTo(3));
  }

  private ContainerSpec spec(String name) throws IOException {
    JsonObject service = services.getAsJsonObject(name);
    assertThat(service.get("read_only").getAsBoolean()).isTrue();
    assertThat(service.get("tmpfs").getAsString()).isEqualTo("/tmp:exec,mode=1777");
    Path tmp = Files.createTempDirectory(folder, "tmp");
    Shell.run("chmod", "1777", tmp.toString());
    List<ContainerSpec.Mount> mounts =
        new ArrayList<>(List.of(new ContainerSpec.Mount(tmp, "/tmp", "rw")));
    for (JsonObject volume : ContainerSpec.objects(service.get("volumes"))) {
      String target = volume.get("target").getAsString();
      mounts.add(
          new ContainerSpec.Mount(
              image.volume(folder.resolve(volume.get("source").getAsString()), target),
              target,
              "rw"));
    }

    Map<String, String> environment = new TreeMap<>();
    service
        .getAsJsonObject("environment")
        .asMap()
        .forEach((key, value) -> environment.put(key, value.getAsString()));
    return new ContainerSpec(
        List.of(),
        ContainerSpec.strings(service.get("command")),
        environment,
        mounts,
        service.get("mem_limit").getAsLong());
  }
}
