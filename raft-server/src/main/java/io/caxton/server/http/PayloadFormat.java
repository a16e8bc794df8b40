package io.caxton.server.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.server.error.RefusedException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * How a response shows payloads, results, bodies and document values. Each format falls back to the
 * one before it.
 */
enum PayloadFormat {
  BASE64,
  TEXT,
  JSON;

  static final String PARAMETER = "payloads";
  private static final Set<String> FIELDS = Set.of("payload", "result", "body", "value");

  /** Removes the parameter from the query, because it is not a field of the request. */
  static PayloadFormat takeFrom(JsonObject query) {
    JsonElement given = query.remove(PARAMETER);
    try {
      return given == null ? BASE64 : valueOf(given.getAsString().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid(
          PARAMETER, "is " + given + "; it must be json, text or base64");
    }
  }

  /** Whether the field holds a user's content, as opposed to a digest or a piece of a file. */
  static boolean isPayload(FieldDescriptor field) {
    return field.getType() == FieldDescriptor.Type.BYTES && FIELDS.contains(field.getName());
  }

  /** Replaces the base64 payloads in {@code json}, which is the protobuf JSON of {@code value}. */
  void rewrite(Object value, JsonElement json) {
    if (value instanceof List<?> items) {
      for (int i = 0; i < items.size(); i++) {
        rewrite(items.get(i), json.getAsJsonArray().get(i));
      }
    } else if (value instanceof Message message) {
      JsonObject object = json.getAsJsonObject();
      message
          .getAllFields()
          .forEach(
              (field, inner) -> {
                if (isPayload(field) && inner instanceof ByteString bytes && bytes.isValidUtf8()) {
                  replace(object, field.getName(), bytes.toStringUtf8());
                } else {
                  rewrite(inner, object.get(field.getName()));
                }
              });
    }
  }

  private void replace(JsonObject object, String name, String text) {
    object.remove(name);
    if (this == JSON) {
      try {
        object.add(name + JsonRequest.JSON, StrictJson.parse(text));
        return;
      } catch (RefusedException notJson) {
        // It is shown as text.
      }
    }
    object.addProperty(name + JsonRequest.TEXT, text);
  }
}
