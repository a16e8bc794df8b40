package io.caxton.jepsen;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A container as a rendered file describes it. An empty entry point means that of the image. */
record ContainerSpec(
    List<String> entryPoint,
    List<String> arguments,
    Map<String, String> environment,
    List<Mount> mounts,
    long memoryBytes) {
  record Mount(Path source, String target, String options) {}

  ContainerSpec withArguments(String words) {
    return new ContainerSpec(
        entryPoint, List.of(words.split(" ")), environment, mounts, memoryBytes);
  }

  /** A missing array counts as empty. */
  static List<String> strings(JsonElement array) {
    return array == null
        ? List.of()
        : array.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList();
  }

  static List<JsonObject> objects(JsonElement array) {
    return array == null
        ? List.of()
        : array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject).toList();
  }
}
