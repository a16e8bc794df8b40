package io.caxton.server.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.caxton.v1.ErrorReason;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** Serves the console's files from the program itself. */
final class ConsoleFiles implements HttpHandler {
  private static final String FOLDER = "/io/caxton/console/";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String name = path.equals("/") ? "index.html" : path.substring(1);
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    // Names are plain, so that none leads out of the folder.
    boolean plain = type != null && name.matches("[a-z]+(/[a-z-]+)?\\.[a-z]+");
    try (InputStream file = plain ? ConsoleFiles.class.getResourceAsStream(FOLDER + name) : null) {
      if (file == null) {
        Answer.refuse(
            exchange,
            404,
            ErrorReason.NOT_FOUND,
            "the path " + path + " does not exist",
            "The console is at /, and the HTTP API is under " + ApiHandler.ROOT + ".");
      } else {
        exchange.getResponseHeaders().set("Cache-Control", "no-cache");
        Answer.send(exchange, 200, type, file.readAllBytes());
      }
    }
  }
}
