package io.caxton.jepsen;

import io.caxton.jepsen.host.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Provides the unpacked archive, its image and an empty container network. */
@Tag("packaging")
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
abstract class ContainerTestBase {
  @RegisterExtension final Clusters clusters = new Clusters();
  Path folder;
  ContainerTools tools;
  ContainerImage image;
  ContainerNetwork network;

  @BeforeEach
  void buildImage() throws Exception {
    Needs.root();
    Needs.programs("ip", "ss", "setpriv", "useradd", "curl", "openssl");
    folder = clusters.folder().toAbsolutePath();
    InstalledTest.install(folder);
    tools = new ContainerTools(folder, folder);
    image = new ContainerImage(folder, folder.resolve("image"));
    network = clusters.closing(new ContainerNetwork(image, folder));
  }

  void shell(String script) {
    Shell.run("env", "--chdir=" + folder, "bash", "-ec", script);
  }

  static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(assertion);
  }
}
