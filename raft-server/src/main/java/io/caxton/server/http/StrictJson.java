package io.caxton.server.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.caxton.server.error.RefusedException;
import java.io.IOException;
import java.io.StringReader;

/**
 * Parses JSON and rejects what a lenient parser would alter: conflicting keys and lone surrogates.
 */
final class StrictJson {
  private StrictJson() {}

  static JsonElement parse(String json) {
    JsonReader reader = new JsonReader(new StringReader(json));
    reader.setStrictness(Strictness.STRICT);
    try {
      JsonElement tree = value(reader);
      if (reader.peek() != JsonToken.END_DOCUMENT) {
        throw RefusedException.invalid("body", "has extra content after the JSON object");
      }
      return tree;
    } catch (IOException | JsonParseException e) {
      if (firstLine(e).startsWith("Unpaired surrogate")) {
        throw RefusedException.invalid(
            path(reader.getPath()),
            "has a lone surrogate, which UTF-8 cannot encode: send whole characters");
      }
      throw RefusedException.invalid("body", "is not JSON: " + firstLine(e));
    }
  }

  /** The reader's nesting limit keeps the recursion shallow. */
  private static JsonElement value(JsonReader reader) throws IOException {
    return switch (reader.peek()) {
      case BEGIN_OBJECT -> object(reader);
      case BEGIN_ARRAY -> {
        JsonArray items = new JsonArray();
        reader.beginArray();
        while (reader.hasNext()) {
          items.add(value(reader));
        }
        reader.endArray();
        yield items;
      }
      case STRING -> new JsonPrimitive(reader.nextString());
      default -> JsonParser.parseReader(reader);
    };
  }

  private static JsonObject object(JsonReader reader) throws IOException {
    JsonObject object = new JsonObject();
    reader.beginObject();
    while (reader.hasNext()) {
      String name = reader.nextName();
      JsonElement value = value(reader);
      // Compared as text, because Gson compares numbers as doubles.
      if (object.has(name) && !object.get(name).toString().equals(value.toString())) {
        throw conflict(path(reader.getPreviousPath()));
      }
      object.add(name, value);
    }
    reader.endObject();
    return object;
  }

  static RefusedException conflict(String field) {
    return RefusedException.invalid(field, "is given twice with different values: give it once");
  }

  private static String path(String jsonPath) {
    return jsonPath.replaceFirst("^[$][.]", "");
  }

  /** Without what the parser says to programmers. */
  private static String firstLine(Exception e) {
    Throwable cause = e.getCause() == null ? e : e.getCause();
    return String.valueOf(cause.getMessage())
        .lines()
        .findFirst()
        .orElse("")
        .replaceFirst("^Use JsonReader.* malformed JSON", "malformed");
  }
}
