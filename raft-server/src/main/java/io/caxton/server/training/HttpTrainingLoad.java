package io.caxton.server.training;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Sends the frequent HTTP requests, so that the JVM's start-up cache covers them. */
final class HttpTrainingLoad {
  private static final int CONNECTIONS = 8;
  private static final int TIMEOUT_MILLIS = 40_000;
  private static final String LENGTH = "content-length:";
  private static final String TASK = "{\"queue\":\"http\",\"payload\":\"aGVsbG8=\"}";

  private final String address;
  private final OutputStream out;
  private final BufferedReader in;

  /** Uses a plain socket, which keeps an HTTP client's classes out of the cache. */
  private HttpTrainingLoad(String address, Socket socket) throws IOException {
    this.address = address;
    out = socket.getOutputStream();
    in =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
  }

  static void run(String adminAddress, long millis) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    IntStream.range(0, CONNECTIONS)
        .mapToObj(
            i ->
                CompletableFuture.runAsync(
                    () -> connect(adminAddress, endNanos), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void connect(String address, long endNanos) {
    URI uri = URI.create("http://" + address);
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      HttpTrainingLoad load = new HttpTrainingLoad(address, socket);
      do {
        load.round(UUID.randomUUID().toString());
      } while (System.nanoTime() - endNanos < 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void round(String id) throws IOException {
    for (int i = 0; i < 8; i++) {
      send(
          "POST /v1/tasks/submit",
          "",
          "{\"tasks\":[{\"queue\":\"http\",\"payload_text\":\"hello\"}]}");
      send(
          "POST /v1/tasks/submit",
          "Idempotency-Key: " + id + (i % 7) + "\r\n",
          "{\"tasks\":[" + TASK + "]}");
    }
    send("POST /v1/tasks/execute?wait_millis=1&task.id=" + id, "", "{\"task\":" + TASK + "}");
    send("GET /v1/tasks/get?payloads=json&task_id=" + id, "", "");
  }

  private void send(String request, String headers, String body) throws IOException {
    out.write(
        (request
                + " HTTP/1.1\r\nHost: "
                + address
                + "\r\nContent-Type: application/json\r\n"
                + headers
                + LENGTH
                + body.length()
                + "\r\n\r\n"
                + body)
            .getBytes(StandardCharsets.UTF_8));
    String status = in.readLine();
    long length = 0;
    for (String line = status; line != null && !line.isEmpty(); line = in.readLine()) {
      if (line.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
        length = Long.parseLong(line.substring(LENGTH.length()).strip());
      }
    }
    if (!"HTTP/1.1 200 OK".equals(status) || in.skip(length) != length) {
      throw new IOException(request + " failed: " + status);
    }
  }
}
