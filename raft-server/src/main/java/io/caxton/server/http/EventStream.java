package io.caxton.server.http;

import com.google.protobuf.Message;
import com.sun.net.httpserver.HttpExchange;
import io.caxton.server.error.RefusedException;
import io.caxton.server.http.call.Answers;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Writes answers as server-sent events. A browser sends the last id back when it reconnects. */
final class EventStream {
  /** Within this time it is seen that a caller has gone away. */
  private static final long QUIET_MILLIS_MAX = 10_000;

  private final OutputStream out;
  private final StreamCursor cursor;
  private final PayloadFormat format;
  private boolean begun;

  private EventStream(OutputStream out, StreamCursor cursor, PayloadFormat format) {
    this.cursor = cursor;
    this.format = format;
    this.out = out;
  }

  static void write(
      HttpExchange exchange,
      Optional<Message> first,
      Answers answers,
      StreamCursor cursor,
      PayloadFormat format)
      throws IOException, InterruptedException {
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    // nginx would otherwise hold events back until its buffer is full.
    exchange.getResponseHeaders().set("X-Accel-Buffering", "no");
    exchange.sendResponseHeaders(200, 0);
    new EventStream(exchange.getResponseBody(), cursor, format).write(first, answers);
  }

  private void write(Optional<Message> first, Answers answers)
      throws IOException, InterruptedException {
    if (first.isPresent()) {
      event(first.get());
    }
    try {
      while (!answers.ended()) {
        Optional<Message> next = answers.next(QUIET_MILLIS_MAX);
        if (next.isPresent()) {
          event(next.get());
        } else if (!answers.ended()) {
          send(":\n\n");
        }
      }
      send("event: end\ndata: {}\n\n");
    } catch (RefusedException e) {
      // Browsers use the name "error" for a lost connection.
      send("event: refused\ndata: " + JsonAnswer.of(e) + "\n\n");
    }
  }

  private void event(Message answer) throws IOException {
    Optional<String> id =
        cursor.advance(answer).or(() -> begun ? Optional.empty() : cursor.initialId());
    begun = true;
    send(
        id.map(value -> "id: " + value + "\n").orElse("")
            + "data: "
            + JsonAnswer.oneLine(answer, format)
            + "\n\n");
  }

  private void send(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
