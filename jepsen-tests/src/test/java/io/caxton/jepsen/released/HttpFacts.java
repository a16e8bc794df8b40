package io.caxton.jepsen.released;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The routes of the HTTP API and the JSON types of their fields, as a node describes them. */
final class HttpFacts {
  private HttpFacts() {}

  static SortedMap<String, String> of(String adminAddress)
      throws IOException, InterruptedException {
    SortedMap<String, String> facts = new TreeMap<>();
    JsonObject document =
        JsonParser.parseString(get(adminAddress, "/openapi.json").body()).getAsJsonObject();
    document.getAsJsonObject("paths").asMap().forEach((path, route) -> add(path, route, facts));
    document
        .getAsJsonObject("components")
        .getAsJsonObject("schemas")
        .asMap()
        .forEach((name, schema) -> add(name, schema, facts));
    for (String path : List.of("/", "/metrics", "/health", "/health/writes", "/-/healthy")) {
      facts.put("GET " + path, "status " + get(adminAddress, path).statusCode());
    }
    for (String path : List.of("/v1/tasks/list?page.size=1", "/v1/tasks/get?task_id=missing")) {
      HttpResponse<String> response = get(adminAddress, path);
      facts.put("GET " + path, "status " + response.statusCode());
      JsonFacts.add("GET " + path + " ", JsonParser.parseString(response.body()), facts);
    }
    return facts;
  }

  private static void add(String path, JsonElement value, SortedMap<String, String> facts) {
    if (value.isJsonObject()) {
      value
          .getAsJsonObject()
          .asMap()
          .forEach((name, field) -> add(path + "." + name, field, facts));
    } else if (value.isJsonPrimitive() && !path.endsWith(".description")) {
      facts.put(path, value.getAsString());
    }
  }

  private static HttpResponse<String> get(String address, String path)
      throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(
          HttpRequest.newBuilder(URI.create("http://" + address + path)).build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
