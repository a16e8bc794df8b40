package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the chart's upgrade checks in a copy that reads the installed StatefulSet from a file. */
@Tag("packaging")
@Tag("long")
class HelmUpgradeTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3 | 3 | image.tag="2"                                  |
          replicas=3 | 2 | resources.limits.memory="4Gi"                  | only 2 of 3 pods
          replicas=3 | 2 | image.tag="2",updateStrategy="OnDelete"        |
          replicas=3 | 0 | image.tag="2"                                  |
          replicas=3 | 2 | replacements.1="n1b",bootstrap=false           |
          replicas=3 | 2 | maintenance=true                               |
          replicas=3 | 3 | storage.size="40Gi"                            | Grow the volumes
          replicas=3 | 3 | storage.className="fast"                       | storage.className
          replicas=3 | 3 | replicas=5,replacements.3="a"                  | replacements.4
          replicas=3 | 3 | replicas=5,replacements={"3":"a","4":"b"}      |
          replicas=5 | 5 | removedNodes=["n3"]                            | remove node n4
          replicas=5 | 3 | removedNodes=["n3","n4"]                       |
          replicas=5 | 3 | removedNodes=["n3","n4"],image.tag="2"         | separate upgrades
          maintenance=true          | 2 | maintenance=false               |
          updateStrategy="OnDelete" | 2 | updateStrategy="RollingUpdate"  | only 2 of 3 pods
          """)
  void shouldRejectOnlyUnsafeUpgrades(String before, int ready, String after, String error)
      throws IOException {
    Shell.run("cp", "-r", "../raft-server/src/packaging/helm", folder.toString());
    ContainerTools tools = new ContainerTools(folder, folder);
    install(tools.chart(before), ready);

    Shell.Result result = tools.helm("template caxton", after);

    assertThat(result.ok()).as(result.output()).isEqualTo(error == null);
    assertThat(result.output()).contains(error == null ? "kind: StatefulSet" : error);
  }

  private void install(RenderedChart chart, int ready) throws IOException {
    JsonObject status = new JsonObject();
    status.add("replicas", chart.get("StatefulSet", "spec.replicas"));
    status.addProperty("readyReplicas", ready);
    JsonObject live = new JsonObject();
    live.add("metadata", chart.get("StatefulSet", "metadata"));
    live.add("spec", chart.get("StatefulSet", "spec"));
    live.add("status", status);
    Files.writeString(folder.resolve("helm/caxton/live.json"), live.toString());
    Path checks = folder.resolve("helm/caxton/templates/_upgrade-checks.tpl");
    Files.writeString(
        checks,
        Files.readString(checks)
            .replaceFirst("lookup [^}]*", ".Files.Get \"live.json\" | fromJson"));
  }
}
