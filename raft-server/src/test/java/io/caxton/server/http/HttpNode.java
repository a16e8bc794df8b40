package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.caxton.server.EmbeddedNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** A node in this process, called over plain sockets so that a test controls every byte. */
final class HttpNode implements AutoCloseable {
  final EmbeddedNode node;

  record Response(int status, String head, String body) {
    /** The value at a path such as {@code results.0.task_id}. */
    String at(String path) {
      JsonElement value = JsonParser.parseString(body);
      for (String step : path.split("[.]", -1)) {
        value =
            value.isJsonArray()
                ? value.getAsJsonArray().get(Integer.parseInt(step))
                : value.getAsJsonObject().get(step);
        assertThat(value).as("%s in %s", path, body).isNotNull();
      }
      return value.isJsonPrimitive() ? value.getAsString() : value.toString();
    }

    Response expect(int wanted) {
      assertThat(status).as(body).isEqualTo(wanted);
      return this;
    }
  }

  HttpNode(Path directory) {
    node = EmbeddedNode.start(directory, Instant.now());
  }

  InetSocketAddress address() {
    return new InetSocketAddress(
        "127.0.0.1", URI.create("http://" + node.adminAddress()).getPort());
  }

  /** Each character of the request is sent as one byte. */
  String exchange(String request) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address());
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  Response send(String line, String body, String... headers) throws IOException {
    StringBuilder request = new StringBuilder(line + " HTTP/1.0\r\nHost: localhost\r\n");
    List.of(headers).forEach(header -> request.append(header).append("\r\n"));
    String[] parts =
        exchange(request + "Content-Length: " + body.length() + "\r\n\r\n" + body)
            .split("\r\n\r\n", 2);
    return new Response(Integer.parseInt(parts[0].substring(9, 12)), parts[0], parts[1]);
  }

  /** The JSON is written with single quotes. */
  Response post(String call, String json, String... headers) throws IOException {
    return send("POST /v1/" + call, json.replace('\'', '"'), headers);
  }

  Response get(String call, String... headers) throws IOException {
    return send("GET /v1/" + call, "", headers);
  }

  @Override
  public void close() {
    node.close();
  }
}
