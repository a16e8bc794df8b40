package io.caxton.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.server.error.RefusedException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/** Reads a request from an address such as {@code ?filter.queue=mail&filter.states=PENDING}. */
final class Query {
  private Query() {}

  /**
   * @param query as it was sent; null if there is none
   */
  static JsonObject read(String query, Descriptor type) {
    JsonObject request = new JsonObject();
    if (query != null) {
      for (String part : query.split("&")) {
        int equals = part.indexOf('=');
        if (!part.isEmpty()) {
          put(
              decoded(equals < 0 ? part : part.substring(0, equals)),
              equals < 0 ? null : decoded(part.substring(equals + 1)),
              type,
              request);
        }
      }
    }
    return request;
  }

  /**
   * @param value null for a parameter without an equals sign
   */
  private static void put(String name, String value, Descriptor type, JsonObject into) {
    int dot = name.indexOf('.');
    if (dot < 0) {
      FieldDescriptor field = JsonRequest.field(type, name);
      if (value == null
          && field != null
          && field.getJavaType() != FieldDescriptor.JavaType.BOOLEAN) {
        throw RefusedException.invalid(name, "has no value: write " + name + "=VALUE");
      }
      String text = value == null ? "true" : value;
      JsonElement given =
          field != null && name.equals(field.getName() + JsonRequest.JSON)
              ? StrictJson.parse(text)
              : new JsonPrimitive(text);
      if (field != null && field.isRepeated()) {
        JsonArray items = into.has(name) ? into.getAsJsonArray(name) : new JsonArray();
        items.add(given);
        into.add(name, items);
      } else if (into.has(name) && !into.get(name).equals(given)) {
        throw StrictJson.conflict(name);
      } else {
        into.add(name, given);
      }
      return;
    }
    String outer = name.substring(0, dot);
    FieldDescriptor field = JsonRequest.field(type, outer);
    if (field == null
        || field.isRepeated()
        || field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      throw RefusedException.invalid(
          outer,
          "has no nested fields that a query string can set: check the name, or use a "
              + "JSON body");
    }
    JsonElement inner = into.has(outer) ? into.get(outer) : new JsonObject();
    if (!inner.isJsonObject()) {
      throw RefusedException.invalid(outer, "is given twice");
    }
    into.add(outer, inner);
    put(name.substring(dot + 1), value, field.getMessageType(), inner.getAsJsonObject());
  }

  private static String decoded(String text) {
    try {
      // Latin-1 keeps the bytes; URLDecoder would replace invalid UTF-8 silently.
      byte[] bytes =
          URLDecoder.decode(text, StandardCharsets.ISO_8859_1)
              .getBytes(StandardCharsets.ISO_8859_1);
      return RequestText.decode(bytes, StandardCharsets.UTF_8, "address");
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(
          "address",
          "contains a % that is not followed by two hex digits: write a literal % as " + "%25");
    }
  }
}
