package io.caxton.jepsen.bench.sequential;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * A persistent HTTP/1.1 connection to a local port. It does far less per request than the JDK's
 * client, which matters because the load generator shares its cores with the servers.
 */
public final class HttpConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 600_000;

  private final int port;
  private Socket socket;
  private InputStream input;

  public HttpConnection(int port) {
    this.port = port;
  }

  public String get(String path) throws IOException {
    return send("GET " + path, "", "");
  }

  /**
   * Returns the response body, or throws unless the status is 2xx.
   *
   * @param headers further header lines, each ending with CRLF
   * @param json ASCII only
   */
  public String post(String path, String headers, String json) throws IOException {
    return send("POST " + path, headers, json);
  }

  private String send(String target, String headers, String json) throws IOException {
    String request =
        target
            + " HTTP/1.1\r\nHost: 127.0.0.1:"
            + port
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + json.length()
            + "\r\n"
            + headers
            + "\r\n"
            + json;
    try {
      if (socket == null || socket.isClosed()) {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        input = new BufferedInputStream(socket.getInputStream());
      }
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return readResponse();
    } catch (IOException | RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private String readResponse() throws IOException {
    String status = readLine();
    Map<String, String> headers = new HashMap<>();
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] header = line.toLowerCase(Locale.ROOT).split(":", 2);
      headers.put(header[0], header[1].strip());
    }
    String body =
        headers.containsKey("transfer-encoding")
            ? readChunks()
            : read(Integer.parseInt(headers.getOrDefault("content-length", "0")));
    if (!status.startsWith("HTTP/1.1 2")) {
      throw new IOException(status + ": " + body);
    }
    if ("close".equals(headers.get("connection"))) {
      close();
    }
    return body;
  }

  private String readChunks() throws IOException {
    StringBuilder body = new StringBuilder();
    int bytes;
    while ((bytes = Integer.parseInt(readLine(), 16)) > 0) {
      body.append(read(bytes));
      readLine();
    }
    while (!readLine().isEmpty()) {
      // Trailers are ignored.
    }
    return body.toString();
  }

  private String read(int bytes) throws IOException {
    return new String(input.readNBytes(bytes), StandardCharsets.UTF_8);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    if (socket != null) {
      socket.close();
    }
  }
}
