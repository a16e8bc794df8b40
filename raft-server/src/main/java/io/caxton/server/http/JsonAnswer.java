package io.caxton.server.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.caxton.server.error.RefusedException;
import io.caxton.v1.Detail;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ErrorRule;
import io.caxton.v1.Errors;
import io.caxton.v1.Refusal;
import java.util.OptionalLong;

/** Writes answers by protobuf's JSON mapping, with the names of the proto files, and refusals. */
final class JsonAnswer {
  private static final String RETRY = "retry_millis";

  /** Every field is there, so that a count of 0 is no riddle. */
  private static final JsonFormat.Printer LINES =
      JsonFormat.printer().preservingProtoFieldNames().alwaysPrintFieldsWithNoPresence();

  private static final JsonFormat.Printer ONE_LINE = LINES.omittingInsignificantWhitespace();

  private static final Gson PRETTY =
      new GsonBuilder().setPrettyPrinting().serializeNulls().disableHtmlEscaping().create();

  private JsonAnswer() {}

  static String lines(Message answer, PayloadFormat format) {
    return (format == PayloadFormat.BASE64
            ? print(LINES, answer)
            : PRETTY.toJson(tree(answer, format)))
        + "\n";
  }

  static String oneLine(Message answer, PayloadFormat format) {
    return format == PayloadFormat.BASE64
        ? print(ONE_LINE, answer)
        : tree(answer, format).toString();
  }

  private static JsonElement tree(Message answer, PayloadFormat format) {
    JsonElement tree = JsonParser.parseString(print(ONE_LINE, answer));
    format.rewrite(answer, tree);
    return tree;
  }

  private static String print(JsonFormat.Printer printer, Message answer) {
    try {
      return printer.print(answer);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the response could not be converted to JSON", e);
    }
  }

  /** What is said of a refusal in gRPC's details and in the table of errors. */
  static JsonObject of(RefusedException refused) {
    Refusal refusal = refused.refusal();
    ErrorRule rule = rule(refusal.getReason());
    JsonObject error = new JsonObject();
    error.addProperty("reason", refusal.getReason().name());
    error.addProperty("message", refusal.getMessage());
    if (!refusal.getField().isEmpty()) {
      error.addProperty("field", refusal.getField());
    }
    error.addProperty("advice", rule.getAdvice());
    error.addProperty("definite", rule.getDefinite());
    retryMillis(refused).ifPresent(millis -> error.addProperty(RETRY, millis));
    JsonObject details = new JsonObject();
    for (Detail detail : refusal.getDetailsList()) {
      if (!detail.getKey().equals(RETRY)) {
        details.addProperty(detail.getKey(), detail.getValue());
      }
    }
    error.add("details", details);
    return error;
  }

  static OptionalLong retryMillis(RefusedException refused) {
    if (refused.retryDelayMillis().isPresent()) {
      return refused.retryDelayMillis();
    }
    return refused.refusal().getDetailsList().stream()
        .filter(detail -> detail.getKey().equals(RETRY))
        .mapToLong(detail -> Long.parseLong(detail.getValue()))
        .findFirst();
  }

  /** The HTTP status that clients know what to do with. */
  static int status(ErrorReason reason) {
    return switch (rule(reason).getGrpcCode()) {
      case 3 -> 400;
      case 5 -> 404;
      case 7 -> 403;
      case 4 -> 504;
      case 6, 9, 10 -> 409;
      case 8 -> 429;
      case 11 -> 410;
      case 12 -> 501;
      case 14 -> 503;
      case 16 -> 401;
      default -> 500;
    };
  }

  private static ErrorRule rule(ErrorReason reason) {
    return reason.getValueDescriptor().getOptions().getExtension(Errors.rule);
  }
}
