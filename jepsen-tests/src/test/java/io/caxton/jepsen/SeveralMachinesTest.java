package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.host.CleanupLog;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the commands of the installation and deployment guides on three machines. */
@Tag("packaging")
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class SeveralMachinesTest {
  private static final String ARCHIVE = "caxton-" + System.getProperty("caxton.version");

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldFormAClusterWithTlsThatSystemdKeepsUp() throws Exception {
    // given
    List<Machine> machines = machines();
    Machine first = machines.getFirst();
    first.run(deployment("openssl req"));

    // when
    for (int n = 1; n <= machines.size(); n++) {
      Machine machine = machines.get(n - 1);
      machine.run(GuideCommands.startingWith("install.md", "tar -xzf"));
      machine.run(
          deployment("NODE=").replace("n1", "n" + n).replace("10.0.0.1", "10.0.0." + n)
              + deployment("systemctl stop caxton"));
    }

    // then it serves who has a certificate, and nobody else
    String check = deployment("as_operator()");
    assertThat(machines.getLast().run(check)).contains("n1", "n2", "n3");
    assertThat(
            first
                .attempt("caxton task get first --addresses 10.0.0.1:7001 --timeout 1s")
                .exitCode())
        .isEqualTo(4);
    assertThat(first.run("stat -c %U /var/lib/caxton/identity")).isEqualTo("caxton");

    // and after a crash of all it comes back without a hand
    machines.forEach(machine -> machine.run("systemctl kill -s KILL caxton"));
    String function = check.substring(0, check.indexOf("as_operator task submit"));
    assertThat(first.run(function + "as_operator task get first --timeout 2m")).contains("hello");
    assertThat(first.run("systemctl show -p NRestarts caxton")).isEqualTo("NRestarts=1");
  }

  private List<Machine> machines() throws IOException, InterruptedException {
    Needs.root();
    Needs.openssl();
    if (!Shell.has("systemctl") || Machine.ownGroup().isEmpty()) {
      Needs.skip("systemd or control groups are missing: they run the service");
    }
    Path shared = clusters.folder().toAbsolutePath();
    InstalledTest.install(shared.resolve(ARCHIVE));
    Shell.run(
        "tar",
        "-C",
        shared.toString(),
        "-I",
        "gzip -1",
        "-cf",
        shared.resolve(ARCHIVE + ".tar.gz").toString(),
        ARCHIVE);
    CleanupLog ledger = clusters.closing(CleanupLog.open());
    String center = ledger.prefix() + "-sw";
    ledger.note(CleanupLog.Kind.NETNS, center);
    Shell.run("ip", "netns", "add", center);
    Shell.run("ip", "-n", center, "link", "add", "br0", "up", "type", "bridge");
    List<Machine> machines = new ArrayList<>();
    for (int n = 1; n <= 3; n++) {
      machines.add(clusters.closing(new Machine(ledger, "m" + n, shared)));
      machines.getLast().plug(center, "10.0.0." + n);
    }
    return machines;
  }

  private static String deployment(String prefix) throws IOException {
    return GuideCommands.startingWith("deploy-three-nodes.md", prefix);
  }
}
