package io.caxton.client.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Converts between UTF-8 and Gson's tree. Unlike Gson's own parser, it rejects duplicate keys. */
final class JsonText {
  /** Keeps deeply nested or cyclic values from overflowing the stack. */
  static final int DEPTH_MAX = 200;

  private static final int EXCERPT_CHARS_MAX = 80;
  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");
  private static final Pattern ESCAPED_SURROGATE = Pattern.compile("(?i)\\\\ud[89a-f]");

  // The Python SDK marks the member that only it reads with whitespace, unlike a user's "$python".
  private static final String PYTHON_NOTE = "\"$python\" \t :";
  private static final String SKIPPED_NAME = "\0$python\0";
  private static final String SKIPPED_MEMBER = new JsonPrimitive(SKIPPED_NAME) + ":";

  // Libraries such as stripe-java bring Gson 2.10, whose default mode is nearly as strict.
  private static final boolean HAS_STRICTNESS =
      Arrays.stream(JsonReader.class.getMethods())
          .anyMatch(method -> method.getName().equals("setStrictness"));

  private JsonText() {}

  static byte[] print(JsonElement json) {
    return utf8(json.toString());
  }

  static byte[] utf8(String json) {
    // UTF-8 cannot hold half of a surrogate pair, which a truncated string may end with.
    return LONE_SURROGATE
        .matcher(json)
        .replaceAll(match -> "\\\\u" + Integer.toHexString(match.group().charAt(0)))
        .getBytes(UTF_8);
  }

  static JsonElement parse(byte[] bytes, String expected) {
    String text;
    try {
      text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new DecodeException(
          "$", "expected " + expected + " as JSON, but the data is not UTF-8", e);
    }
    JsonReader reader = new JsonReader(new StringReader(text.replace(PYTHON_NOTE, SKIPPED_MEMBER)));
    // The strict mode of newer versions rejects the lone surrogates that the SDKs store.
    if (HAS_STRICTNESS && !ESCAPED_SURROGATE.matcher(text).find()) {
      reader.setStrictness(Strictness.STRICT);
    }
    try {
      JsonElement json = read(reader, 0);
      var unused = reader.peek(); // Fails if anything follows the value.
      return json;
    } catch (IOException e) {
      String found = text.isBlank() ? "no data" : "malformed JSON: " + excerpt(text);
      throw new DecodeException(
          excerpt(reader.getPath()), "expected " + expected + " as JSON, but found " + found, e);
    }
  }

  static String excerpt(Object value) {
    String text = value.toString();
    return text.length() <= EXCERPT_CHARS_MAX ? text : text.substring(0, EXCERPT_CHARS_MAX) + "...";
  }

  private static JsonElement read(JsonReader reader, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new DecodeException(
          excerpt(reader.getPath()), "nested more than " + DEPTH_MAX + " levels deep");
    }
    return switch (reader.peek()) {
      case BEGIN_OBJECT -> {
        JsonObject object = new JsonObject();
        reader.beginObject();
        while (reader.hasNext()) {
          String name = reader.nextName();
          if (name.equals(SKIPPED_NAME)) {
            reader.skipValue();
            continue;
          }
          if (object.has(name)) {
            throw new DecodeException(excerpt(reader.getPath()), "the field appears twice");
          }
          object.add(name, read(reader, depth + 1));
        }
        reader.endObject();
        yield object;
      }
      case BEGIN_ARRAY -> {
        JsonArray array = new JsonArray();
        reader.beginArray();
        while (reader.hasNext()) {
          array.add(read(reader, depth + 1));
        }
        reader.endArray();
        yield array;
      }
      case STRING -> new JsonPrimitive(reader.nextString());
      case NUMBER -> new JsonPrimitive(ToNumberPolicy.LAZILY_PARSED_NUMBER.readNumber(reader));
      case BOOLEAN -> new JsonPrimitive(reader.nextBoolean());
      default -> {
        reader.nextNull();
        yield JsonNull.INSTANCE;
      }
    };
  }
}
