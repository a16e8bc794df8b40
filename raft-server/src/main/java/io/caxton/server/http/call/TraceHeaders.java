package io.caxton.server.http.call;

import com.google.protobuf.Message;
import io.caxton.text.Traceparent;
import io.caxton.text.Tracestate;
import io.caxton.v1.NewMessage;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutScheduleRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The W3C trace context of an HTTP request. Both parts are empty if it has none. */
public record TraceHeaders(String traceparent, String tracestate) {
  private static final Pattern LATER_VERSION =
      Pattern.compile("^(?!00|ff)[0-9a-f]{2}(.{53})(-.*)?$");

  /** The standard requires that a request with invalid trace headers is still served. */
  public static TraceHeaders parse(
      String traceparent, String tracestate, Consumer<String> warnings) {
    if (traceparent.isEmpty() && tracestate.isEmpty()) {
      return new TraceHeaders("", "");
    }
    String parent = LATER_VERSION.matcher(traceparent).replaceFirst("00$1");
    if (!Traceparent.isValid(parent)) {
      if (!traceparent.isEmpty() || !tracestate.isEmpty()) {
        warnings.accept("The trace headers were ignored: traceparent must be " + Traceparent.FORM);
      }
      return new TraceHeaders("", "");
    }
    if (!Tracestate.isValid(tracestate)) {
      warnings.accept("tracestate was shortened to " + Tracestate.FORM);
    }
    return new TraceHeaders(parent, Tracestate.fit(tracestate));
  }

  /** Adds the trace to each new task and message that does not have one. */
  Message addTo(Message message) {
    // A schedule's task is a template, whose runs do not belong to the request that defined it.
    if (traceparent.isEmpty() || message instanceof PutScheduleRequest) {
      return message;
    }
    if (message instanceof NewTask task) {
      return task.getTraceparent().isEmpty() && task.getTracestate().isEmpty()
          ? task.toBuilder().setTraceparent(traceparent).setTracestate(tracestate).build()
          : task;
    }
    if (message instanceof NewMessage sent) {
      return sent.getTraceparent().isEmpty() && sent.getTracestate().isEmpty()
          ? sent.toBuilder().setTraceparent(traceparent).setTracestate(tracestate).build()
          : sent;
    }
    Message.Builder traced = message.toBuilder();
    message.getAllFields().forEach((field, value) -> traced.setField(field, addToValue(value)));
    return traced.build();
  }

  private Object addToValue(Object value) {
    return switch (value) {
      case Message inner -> addTo(inner);
      case List<?> items -> items.stream().map(this::addToValue).toList();
      default -> value;
    };
  }
}
