package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.ContainerNetwork.Container;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the pods of the rendered Helm chart through the procedures of its guide. */
class HelmClusterTest extends ContainerTestBase {
  private static final String TLS =
      " --timeout=1m --tls-ca=/etc/caxton/tls/ca.crt --tls-certificate=/etc/caxton/tls/tls.crt"
          + " --tls-key=/etc/caxton/tls/tls.key";

  private final Container[] pods = new Container[3];
  private RenderedChart chart;
  private int lastAddress;

  @BeforeEach
  void render() throws IOException {
    shell(guide("openssl req"));
    chart = tools.chart();
  }

  @Test
  void shouldFormWithLateNamesAndFollowPodsToNewAddresses() throws Exception {
    // given pods that are alive, but not ready, while no name resolves
    ContainerSpec agent = chart.server(0).withArguments("agent run" + TLS + " -- tr a-z A-Z");
    for (int i = 0; i < pods.length; i++) {
      pods[i] = network.start(chart.server(i), ++lastAddress);
    }
    for (Container pod : pods) {
      eventually(() -> assertThat(pod.log()).contains("bootstrapping: waiting"));
      eventually(() -> assertThat(probe("startupProbe", pod)).isEqualTo("200"));
      assertThat(probe("livenessProbe", pod)).isEqualTo("200");
      assertThat(probe("readinessProbe", pod)).isEqualTo("503");
    }
    for (int i = 0; i < pods.length; i++) {
      network.publish(chart.host(i), pods[i].address());
    }
    awaitReady();
    assertThat(pods[0].run("cat /proc/1/status /proc/1/cmdline; ! touch /opt/x"))
        .contains("Name:\tjava", "Uid:\t10001", "-Xmx960m", "Read-only file system");
    network.start(agent, ++lastAddress);
    runTask("before");

    // when each pod returns on a new address, one of them after a crash
    chart = tools.chart("bootstrap=false");
    for (int i = 0; i < pods.length; i++) {
      if (i == 1) {
        pods[i].crash();
      } else {
        assertThat(pods[i].stop()).contains("stopped");
      }
      start(i);
      awaitReady();
    }

    // then the same agent still works, and every pod forwards HTTP calls
    runTask("after");
    assertEveryPodFinds("before", "caxton-admin/token");
  }

  @Test
  void shouldReplaceALostVolumeAndRestoreABackup() throws Exception {
    // given a cluster with access control
    start(0, 1, 2);
    awaitReady();
    pods[0].run("caxton task submit hello --id=first" + TLS);
    follow("in_pod identity");

    // when a volume is lost, then its pod cannot start, although bootstrap is still set
    pods[1].crash();
    Files.move(folder.resolve("data-caxton-1"), folder.resolve("lost"));
    start(1);
    assertThat(pods[1].awaitExit(3)).contains("must not rejoin under its old id");

    // and it returns under a new id
    chart = tools.chart("replacements.1=\"n1b\"");
    start(1);
    eventually(() -> assertThat(pods[1].log()).contains("node n1b serves"));
    follow("in_pod cluster remove");
    awaitReady();

    // and it forms a majority with one other pod, which suffices for the backup job
    pods[0].crash();
    assertThat(network.start(chart.backup(), ++lastAddress).awaitExit(0))
        .contains("contains all writes");
    pods[1].crash();
    pods[2].crash();
    restore();
    assertEveryPodFinds("first", "admin.token");
  }

  @Test
  void shouldAddReplacementsOneAtATimeAfterARescue() throws Exception {
    // given that two volumes are lost
    start(0, 1, 2);
    awaitReady();
    pods[0].run("caxton task submit hello --id=first" + TLS);
    pods[1].crash();
    // This write needs pod 0, which therefore holds the first one too.
    pods[0].run("caxton task submit hello --id=second" + TLS);
    pods[2].crash();
    pods[0].crash();
    shell("rm -r data-caxton-1 data-caxton-2");

    // when the survivor is rescued
    String replacements = "replacements={\"1\":\"n1b\",\"2\":\"n2b\"}";
    chart = tools.chart("maintenance=true", replacements);
    start(0);
    pods[0].awaitProgram("sleep");
    follow("kubectl exec caxton-0 -- cp", 1);
    pods[0].crash();
    chart = tools.chart(replacements);
    start(0);
    eventually(() -> assertThat(probe("readinessProbe", pods[0])).isEqualTo("200"));

    // then the first replacement starts without the second
    start(1);
    eventually(() -> assertThat(pods[1].log()).contains("node n1b serves"));
    start(2);
    eventually(() -> assertThat(pods[2].log()).contains("node n2b serves"));
    follow("for n in 1 2");
    awaitReady();
    assertEveryPodFinds("first", "caxton-admin/token");
  }

  private void restore() throws Exception {
    shell("env -i bin/caxton backup restore caxton-backups/backups --data-dir seed");
    chart = tools.chart("maintenance=true");
    start(0, 1, 2);
    for (Container pod : pods) {
      pod.awaitProgram("sleep");
    }
    follow("for pod in");
    for (Container pod : pods) {
      pod.crash();
    }
    chart = tools.chart();
    start(0, 1, 2);
    awaitReady();
  }

  /** Runs a block of the guide, with a shell function in place of "kubectl exec". */
  private void follow(String prefix) throws IOException {
    follow(prefix, pods.length);
  }

  private void follow(String prefix, int runningPods) throws IOException {
    StringBuilder script = new StringBuilder("kubectl() { [ $2 != -i ] || shift; case $2 in\n");
    for (int i = 0; i < runningPods; i++) {
      script.append(
          "caxton-%d) %s \"${@:4}\" ;;\n".formatted(i, String.join(" ", pods[i].enter())));
    }
    script.append("esac; }\nin_pod() { kubectl exec caxton-0 -- caxton \"$@\"" + TLS + "; }\n");
    shell(script + guide(prefix));
  }

  private void start(int... numbers) throws IOException {
    for (int pod : numbers) {
      pods[pod] = network.start(chart.server(pod), ++lastAddress);
      network.publish(chart.host(pod), pods[pod].address());
    }
  }

  private void runTask(String id) {
    assertThat(
            pods[0].run(
                "caxton task submit hello --id="
                    + id
                    + TLS
                    + "; timeout 90 caxton task await "
                    + id
                    + TLS))
        .contains("HELLO");
  }

  private void assertEveryPodFinds(String task, String tokenFile) throws IOException {
    String token = "Authorization: Bearer " + Files.readString(folder.resolve(tokenFile)).strip();
    for (Container pod : pods) {
      String url = "https://" + pod.address() + ":7201/v1/tasks/get?task_id=" + task;
      eventually(() -> assertThat(network.status("-H", token, url)).isEqualTo("200"));
    }
  }

  private void awaitReady() {
    for (Container pod : pods) {
      eventually(() -> assertThat(probe("readinessProbe", pod)).as(pod.log()).isEqualTo("200"));
    }
  }

  private String probe(String probe, Container pod) {
    return network.status(chart.probeUrl(probe, pod.address()));
  }

  private static String guide(String prefix) throws IOException {
    return GuideCommands.startingWith("kubernetes.md", prefix);
  }
}
