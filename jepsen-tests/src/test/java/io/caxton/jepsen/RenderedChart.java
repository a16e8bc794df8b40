package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The chart's Kubernetes objects. Each Secret and claim is a directory of its name in the folder.
 */
record RenderedChart(List<JsonObject> objects, Path folder) {
  /** Looks up a path such as {@code spec.template} in the first object of this kind. */
  JsonElement get(String kind, String path) {
    return at(
        objects.stream()
            .filter(object -> text(object, "kind").equals(kind))
            .findFirst()
            .orElseThrow(),
        path);
  }

  /** The DNS name that Kubernetes gives this pod. */
  String host(int pod) {
    return podName(pod)
        + "."
        + get("StatefulSet", "spec.serviceName").getAsString()
        + ".caxton.svc.cluster.local";
  }

  String probeUrl(String probe, String address) {
    JsonElement container = get("StatefulSet", "spec.template.spec.containers.0");
    JsonElement request = at(container, probe + ".httpGet");
    JsonObject port = named(at(container, "ports"), text(request, "port")).orElseThrow();
    return text(request, "scheme")
        + "://"
        + address
        + ":"
        + text(port, "containerPort")
        + text(request, "path");
  }

  ContainerSpec server(int pod) throws IOException {
    return container(podName(pod), get("StatefulSet", "spec.template.spec"));
  }

  ContainerSpec backup() throws IOException {
    return container("backup", get("CronJob", "spec.jobTemplate.spec.template.spec"));
  }

  private String podName(int pod) {
    return get("StatefulSet", "metadata.name").getAsString() + "-" + pod;
  }

  private ContainerSpec container(String name, JsonElement pod) throws IOException {
    JsonElement container = at(pod, "containers.0");
    assertThat(text(pod, "securityContext.runAsUser")).isEqualTo("10001");
    assertThat(text(container, "securityContext.readOnlyRootFilesystem")).isEqualTo("true");
    // The chart turns these off, but a pod from another manifest gets them.
    Map<String, String> environment =
        new TreeMap<>(
            Map.of(
                "CAXTON_PORT",
                "tcp://10.0.0.250:7201",
                "CAXTON_SERVICE_HOST",
                "10.0.0.250",
                "CAXTON_SERVICE_PORT_ADMIN",
                "7201",
                "CAXTON_PORT_7201_TCP_ADDR",
                "10.0.0.250"));
    for (JsonObject variable : ContainerSpec.objects(at(container, "env"))) {
      environment.put(
          text(variable, "name"),
          variable.has("value")
              ? expand(text(variable, "value"), environment)
              : Map.of("metadata.name", name).get(text(variable, "valueFrom.fieldRef.fieldPath")));
    }
    List<ContainerSpec.Mount> mounts = new ArrayList<>();
    for (JsonObject mount : ContainerSpec.objects(at(container, "volumeMounts"))) {
      Path source = volume(name, pod, text(mount, "name"));
      Shell.run("chgrp", "-R", text(pod, "securityContext.fsGroup"), source.toString());
      Shell.run("chmod", "-R", "g+rwX", source.toString());
      mounts.add(
          new ContainerSpec.Mount(
              source, text(mount, "mountPath"), mount.has("readOnly") ? "ro" : "rw"));
    }
    return new ContainerSpec(
        ContainerSpec.strings(at(container, "command")),
        ContainerSpec.strings(at(container, "args")).stream()
            .map(word -> expand(word, environment))
            .toList(),
        environment,
        mounts,
        Long.parseLong(text(container, "resources.limits.memory").replace("Gi", "")) << 30);
  }

  private Path volume(String podName, JsonElement pod, String name) throws IOException {
    if (named(at(pod, "volumes"), name).isEmpty()) {
      assertThat(get("StatefulSet", "spec.volumeClaimTemplates.0.metadata.name").getAsString())
          .isEqualTo(name);
      return Files.createDirectories(folder.resolve(name + "-" + podName));
    }
    JsonObject volume = named(at(pod, "volumes"), name).orElseThrow();
    if (volume.has("secret")) {
      return folder.resolve(text(volume, "secret.secretName"));
    }
    if (volume.has("persistentVolumeClaim")) {
      return Files.createDirectories(
          folder.resolve(text(volume, "persistentVolumeClaim.claimName")));
    }
    Path directory = Files.createTempDirectory(folder, name);
    if (volume.has("configMap")) {
      assertThat(at(volume, "configMap.name")).isEqualTo(get("ConfigMap", "metadata.name"));
      for (var file : get("ConfigMap", "data").getAsJsonObject().entrySet()) {
        Files.writeString(directory.resolve(file.getKey()), file.getValue().getAsString());
      }
    }
    return directory;
  }

  private static String expand(String text, Map<String, String> environment) {
    return Pattern.compile("\\$\\((\\w+)\\)")
        .matcher(text)
        .replaceAll(match -> environment.get(match.group(1)));
  }

  private static Optional<JsonObject> named(JsonElement array, String name) {
    return ContainerSpec.objects(array).stream()
        .filter(object -> text(object, "name").equals(name))
        .findFirst();
  }

  private static String text(JsonElement from, String path) {
    return at(from, path).getAsString();
  }

  private static JsonElement at(JsonElement from, String path) {
    JsonElement found = from;
    for (String step : path.split("\\.")) {
      found =
          found.isJsonArray()
              ? found.getAsJsonArray().get(Integer.parseInt(step))
              : found.getAsJsonObject().get(step);
    }
    return found;
  }
}
