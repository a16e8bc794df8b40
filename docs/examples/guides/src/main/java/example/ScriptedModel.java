package example;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.langchain4j.model.chat.ChatModel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A scripted stand-in for an LLM, served on loopback with OpenAI's API. It calls the tools
 * "research" and "refund", then responds "read N", where N is the number of messages in the
 * request.
 */
final class ScriptedModel implements AutoCloseable {
  final List<String> requests = new CopyOnWriteArrayList<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  ScriptedModel() throws IOException {
    server.createContext("/", this::answer);
    server.start();
  }

  ChatModel client() {
    return RefundDesk.model(
        "http://127.0.0.1:" + server.getAddress().getPort(), "none", "scripted");
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      requests.add(request);
      int messages = request.split("\"role\"").length - 1;
      boolean calls = request.contains("\"tools\"") && messages < 5;
      String message =
          calls
              ? "'tool_calls':[{'id':'c%d','type':'function','function':{'name':'%s','arguments':'{\\'order\\':\\'17\\',\\'cents\\':950}'}}]"
                  .formatted(messages, messages == 1 ? "research" : "refund")
              : "'content':'read " + messages + "'";
      exchange.sendResponseHeaders(200, 0);
      exchange
          .getResponseBody()
          .write(
              ("{'choices':[{'message':{'role':'assistant',"
                      + message
                      + "},'finish_reason':'"
                      + (calls ? "tool_calls" : "stop")
                      + "'}],'usage':{'total_tokens':100}}")
                  .replace('\'', '"')
                  .getBytes(StandardCharsets.UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
