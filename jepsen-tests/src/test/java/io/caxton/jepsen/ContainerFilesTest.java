package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lints and renders the Helm chart and the Compose file. */
@Tag("packaging")
@Tag("long")
class ContainerFilesTest {
  private ContainerTools tools;

  @BeforeEach
  void findFiles(@TempDir Path folder) {
    tools = new ContainerTools(Path.of("../raft-server/src/packaging"), folder);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicas=3",
        "replicas=5,external.enabled=true,podMonitor.enabled=true,maintenance=true",
        "insecure=true,tls.secretName=\"\",operatorTokenSecretName=\"operator\"",
        "backup.claimName=\"\",backup.bucket=\"s3://acme/caxton\",backup.envSecretName=\"aws\""
      })
  void shouldLintAndRender(String values) throws IOException {
    assertThat(tools.helm("lint --strict", values).output()).contains(" 0 chart(s) failed");
    RenderedChart chart = tools.chart(values);
    assertThat(chart.get("PodDisruptionBudget", "spec.selector.matchLabels"))
        .isEqualTo(chart.get("StatefulSet", "spec.template.metadata.labels"))
        .isEqualTo(chart.get("Service", "spec.selector"))
        .isNotEqualTo(chart.get("CronJob", "spec.jobTemplate.spec.template.metadata.labels"));
    assertThat(chart.get("Service", "metadata.name"))
        .isEqualTo(chart.get("StatefulSet", "spec.serviceName"));
    assertThat(chart.get("Service", "spec.publishNotReadyAddresses").getAsBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=2                | replicas
          backup.shedule="@daily"   | shedule
          image.repository=""       | set image.repository
          tls.secretName=""         | set either tls.secretName
          insecure=true             | set either tls.secretName
          backup.claimName=""       | set either backup.bucket
          replacements.1="n1"       | never used
          settings.data-dir="/tmp"  | remove settings.data-dir
          removedNodes=["n1"]       | never used
          updateStrategy="Recreate" | updateStrategy
          extraVolumes=[{"name":"data"}]                   | rename the volume data
          podLabels={"app.kubernetes.io/name":"x"}         | from podLabels
          podMonitor.enabled=true,adminTokenSecretName=""  | requires adminTokenSecretName
          """)
  void shouldRejectWrongValues(String value, String message) throws IOException {
    Shell.Result result = tools.helm("template caxton", value);
    assertThat(result.ok()).isFalse();
    assertThat(result.output()).contains(message);
  }

  @Test
  void shouldRestartPodsForSettingsButNotForMembership() throws IOException {
    JsonElement before = tools.chart().get("StatefulSet", "spec");
    assertThat(tools.chart("bootstrap=false", "replacements.1=\"n1b\"").get("StatefulSet", "spec"))
        .isEqualTo(before);
    RenderedChart changed = tools.chart("settings.snapshot-log-bytes=134217728");
    assertThat(changed.get("StatefulSet", "spec")).isNotEqualTo(before);
    assertThat(changed.get("ConfigMap", "data").toString())
        .contains("snapshot-log-bytes = 134217728");
  }

  @Test
  void shouldCustomizePodsWithoutChangingTheSelector() throws IOException {
    RenderedChart chart =
        tools.chart(
            "podLabels.team=\"a\",priorityClassName=\"high\",serviceAccountName=\"nodes\"",
            "extraVolumes=[{\"name\":\"dumps\",\"emptyDir\":{}}]",
            "extraVolumeMounts=[{\"name\":\"dumps\",\"mountPath\":\"/dumps\"}]",
            "topologySpreadConstraints=[{\"maxSkew\":1,\"topologyKey\":\"zone\","
                + "\"whenUnsatisfiable\":\"DoNotSchedule\"}]",
            "updateStrategy=\"OnDelete\",podMonitor.enabled=true");
    assertThat(chart.get("StatefulSet", "spec").toString().replace("\"", ""))
        .contains("team:a", "priorityClassName:high", "serviceAccountName:nodes")
        .contains("emptyDir:{},name:dumps", "mountPath:/dumps", "type:OnDelete");
    assertThat(chart.get("StatefulSet", "spec.selector"))
        .isEqualTo(tools.chart().get("StatefulSet", "spec.selector"))
        .isEqualTo(chart.get("PodMonitor", "spec.selector"))
        .isEqualTo(
            chart.get(
                "StatefulSet", "spec.template.spec.topologySpreadConstraints.0.labelSelector"));
  }

  @Test
  void shouldAnnotateEachExternalService() throws IOException {
    RenderedChart chart =
        tools.chart(
            "external.enabled=true,external.annotations.dns=\"all\"",
            "external.annotationsByPod.1.dns=\"one\"");
    assertThat(chart.objects())
        .map(object -> object.getAsJsonObject("metadata"))
        .filteredOn(metadata -> metadata.get("name").getAsString().endsWith("-external"))
        .map(metadata -> metadata.getAsJsonObject("annotations").get("dns").getAsString())
        .containsExactly("all", "one", "all");
  }

  @Test
  void shouldUseTheImageOfThisVersion() throws IOException {
    String image = "caxton:" + System.getProperty("caxton.version");
    assertThat(
            tools.chart().get("StatefulSet", "spec.template.spec.containers.0.image").getAsString())
        .endsWith(image);
    assertThat(tools.composeServices().getAsJsonObject("n1").get("image").getAsString())
        .isEqualTo(image);
  }
}
