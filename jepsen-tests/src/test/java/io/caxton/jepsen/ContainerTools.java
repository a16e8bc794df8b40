package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Renders the packaged files with helm and docker-compose, which get no cluster and no daemon. */
record ContainerTools(Path packaged, Path folder) {
  JsonObject composeServices() {
    return JsonParser.parseString(
            output(
                run(
                    "docker-compose",
                    List.of("-f", packaged + "/compose.yaml", "config", "--format=json"))))
        .getAsJsonObject()
        .getAsJsonObject("services");
  }

  /**
   * Runs a command on the chart with the guide's values, overridden by {@code NAME=JSON} values.
   */
  Shell.Result helm(String command, String... values) throws IOException {
    String guide = Files.readString(Path.of("../docs/how-to/kubernetes.md"));
    Path file =
        Files.writeString(
            folder.resolve("values.yaml"), guide.split("```yaml\n")[1].split("```")[0]);
    List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    arguments.addAll(List.of(packaged + "/helm/caxton", "--namespace=caxton", "--values=" + file));
    Stream.of(values).forEach(value -> arguments.add("--set-json=" + value));
    return run("helm", arguments);
  }

  RenderedChart chart(String... values) throws IOException {
    Path yaml =
        Files.writeString(folder.resolve("rendered.yaml"), output(helm("template caxton", values)));
    // A second chart converts the YAML to JSON, with the parser that Kubernetes uses.
    Path converter = Files.createDirectories(folder.resolve("json/templates")).getParent();
    Files.writeString(
        converter.resolve("Chart.yaml"), "{apiVersion: v2, name: json, version: 1.0.0}");
    Files.writeString(
        converter.resolve("templates/all.yaml"),
        """
        {"items": [{{ range $i, $text := splitList "\\n---\\n" .Values.yaml }}
          {{ if $i }},{{ end }}{{ fromYaml $text | toJson }}{{ end }}]}
        """);
    String json =
        output(run("helm", List.of("template", converter.toString(), "--set-file=yaml=" + yaml)));
    return new RenderedChart(
        ContainerSpec.objects(
            JsonParser.parseString(json.substring(json.indexOf('{')))
                .getAsJsonObject()
                .get("items")),
        folder);
  }

  private Shell.Result run(String tool, List<String> arguments) {
    Path bin = Path.of(System.getProperty("caxton.home"), "target/test-tools", tool, "bin");
    if (!Files.isExecutable(bin.resolve(tool))) {
      Needs.programs(tool);
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                "PATH=" + bin + ":" + System.getenv("PATH"),
                "HOME=" + folder,
                "DOCKER_HOST=unix:///dev/null",
                tool));
    command.addAll(arguments);
    return Shell.attempt(command.toArray(String[]::new));
  }

  private static String output(Shell.Result result) {
    assertThat(result.exitCode()).as(result.output()).isZero();
    return result.output();
  }
}
