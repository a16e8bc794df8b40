package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.client.cluster.FreePorts;
import io.caxton.client.cluster.LocalCluster;
import io.caxton.client.cluster.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The servers of one machine, by the commands alone. */
@Tag("operations")
@Tag("long")
class LocalClusterTest {
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  @RegisterExtension final Clusters clusters = new Clusters();

  private Path dir;

  @BeforeEach
  void name() {
    dir = clusters.folder().resolve("local");
  }

  @AfterEach
  void stop() {
    if (Files.exists(dir)) {
      caxton("cluster", "stop");
    }
  }

  private Cli.Result caxton(String... arguments) {
    List<String> all = new ArrayList<>(Arrays.asList(arguments));
    all.add("--dir=" + dir);
    return Cli.run(all);
  }

  @Test
  void shouldReplaceANodeThatLostItsDisk() throws IOException {
    // given a cluster with a task in it, one of whose nodes loses its disk
    caxton("cluster", "start", "--nodes=3").succeeded();
    caxton("task", "submit", "--id=kept", "--payload=x").succeeded();
    caxton("cluster", "kill", "n1").succeeded();
    Files.move(dir.resolve("n1/data"), dir.resolve("n1/lost"));

    // when, then it does not start, and the message says what to do
    Cli.Result refused = caxton("cluster", "restart", "n1");
    assertThat(refused.exitCode()).isEqualTo(FAILED);
    assertThat(refused.output()).contains("is empty").contains("new node id and --join");

    // when another one takes its place
    assertThat(caxton("cluster", "join", "n4").succeeded().output()).contains("n4 is now a voter");
    assertThat(caxton("cluster", "remove", "n1").succeeded().output())
        .contains("the members are n2, n3, n4");
    assertThat(caxton("cluster", "join", "n4").exitCode()).isEqualTo(USAGE);

    // then it is one like the others: it restarts, and they may all be killed
    caxton("cluster", "restart", "n4").succeeded();
    caxton("cluster", "kill", "n2", "n3", "n4").succeeded();
    caxton("cluster", "start").succeeded();
    assertThat(members()).containsExactlyInAnyOrder("n2", "n3", "n4");
    assertThat(caxton("task", "get", "kept").succeeded().output()).contains("kept");

    // and a member that lives, even the leader, may be removed as well
    String leader = status().get("leader").getAsString();
    caxton("cluster", "remove", leader).succeeded();
    assertThat(members()).hasSize(2).doesNotContain(leader);
    assertThat(status().get("leader").getAsString()).isNotEmpty().isNotEqualTo(leader);
    caxton("task", "submit", "--id=more", "--payload=x").succeeded();
  }

  @Test
  void shouldMoveToOtherPortsAndGoOnFromOneNode() throws IOException {
    // given a first start that fails, as another program has a port
    int basePort = freeBase();
    try (ServerSocket taken = new ServerSocket(basePort + 1, 1, InetAddress.getLoopbackAddress())) {
      Cli.Result refused = caxton("cluster", "start", "--base-port=" + basePort);
      assertThat(refused.exitCode()).isEqualTo(FAILED);
      assertThat(refused.output()).contains("port " + (basePort + 1)).contains("clients of n2");
    }
    assertThat(caxton("cluster", "start", "--set=write-timeout=500").exitCode()).isEqualTo(USAGE);

    // when, then the next ones work
    caxton("cluster", "start", "--base-port=" + basePort, "--set=cluster-name=my cluster")
        .succeeded();
    caxton("task", "submit", "--id=kept", "--payload=x").succeeded();

    // when all come back under other addresses
    caxton("cluster", "stop").succeeded();
    caxton("cluster", "start", "--base-port=" + (basePort + 10)).succeeded();

    // then they have their data
    assertThat(caxton("task", "get", "kept").succeeded().output()).contains("kept");
    assertThat(members()).containsExactlyInAnyOrder("n1", "n2", "n3");

    // when two of them are gone for good
    assertThat(caxton("cluster", "rescue", "n1", "--yes").exitCode()).isEqualTo(USAGE);
    assertThat(caxton("cluster", "status").output()).doesNotContain("not running");
    caxton("cluster", "kill", "n2", "n3").succeeded();
    Files.move(dir.resolve("n2"), dir.resolve("gone2"));
    Files.move(dir.resolve("n3"), dir.resolve("gone3"));
    caxton("cluster", "stop", "n1").succeeded();
    Cli.Result told = caxton("cluster", "rescue", "n1");
    assertThat(told.exitCode()).isEqualTo(USAGE);
    assertThat(told.output()).contains("loses any later writes that n2 and n3 acknowledged");
    long beforeRescue = System.currentTimeMillis();
    caxton("cluster", "rescue", "--yes", "--start").succeeded();

    // then the third goes on, and others may join it
    assertThat(caxton("task", "get", "kept").succeeded().output()).contains("kept");
    assertThat(
            status().getAsJsonArray("nodes").get(0).getAsJsonObject().get("position").getAsLong())
        .as("fences count from the clock")
        .isGreaterThan(1_000 * beforeRescue);
    caxton("cluster", "join", "n4").succeeded();
    assertThat(members()).containsExactlyInAnyOrder("n1", "n4");
    caxton("cluster", "verify").succeeded();

    // and a replacement that has come so far is finished, but not by a slip
    assertThat(caxton("cluster", "replace", "n1", "n4").exitCode()).isEqualTo(USAGE);
    LocalNode n4 = LocalCluster.open(dir).orElseThrow().node("n4");
    String at = "--at=" + n4.place().clientAddress() + "/" + n4.place().raftAddress();
    caxton("cluster", "replace", "n1", "n4", at, "--wait=30s").succeeded();
    assertThat(members()).containsExactly("n4");
  }

  private static int freeBase() {
    FreePorts ports = new FreePorts();
    while (true) {
      int base = ports.next();
      if (IntStream.range(base, base + 320).allMatch(FreePorts::isFree)) {
        return base;
      }
    }
  }

  private JsonObject status() {
    String output = caxton("cluster", "status", "--json").succeeded().output();
    return JsonParser.parseString(output).getAsJsonObject();
  }

  private List<String> members() {
    List<String> ids = new ArrayList<>();
    for (JsonElement node : status().getAsJsonArray("nodes")) {
      ids.add(node.getAsJsonObject().get("node_id").getAsString());
    }
    return ids;
  }
}
