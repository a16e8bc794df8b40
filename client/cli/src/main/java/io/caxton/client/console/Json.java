package io.caxton.client.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Renders maps, lists, strings, numbers, booleans and nulls as JSON on one line. */
public final class Json {
  /**
   * Matches the characters that Gson spells differently from the stable output of --json. An
   * escaped backslash matches too, so that its second half cannot start an escape.
   */
  private static final Pattern RESPELLED =
      Pattern.compile("\\\\(?:[\\\\bf]|u202[89])|[\\x7f\\p{Cs}]");

  private Json() {}

  public static String of(Object value) {
    return RESPELLED
        .matcher(tree(value).toString())
        .replaceAll(match -> Matcher.quoteReplacement(respell(match.group())));
  }

  /** An object of keys and values in this order. */
  public static Map<String, Object> object(Object... keysAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return object;
  }

  private static JsonElement tree(Object value) {
    return switch (value) {
      case null -> JsonNull.INSTANCE;
      case Map<?, ?> map -> {
        JsonObject object = new JsonObject();
        map.forEach((key, item) -> object.add(key.toString(), tree(item)));
        yield object;
      }
      case Iterable<?> list -> {
        JsonArray array = new JsonArray();
        list.forEach(item -> array.add(tree(item)));
        yield array;
      }
      case Double number when !Double.isFinite(number) -> JsonNull.INSTANCE;
      case Number number -> new JsonPrimitive(number);
      case Boolean bool -> new JsonPrimitive(bool);
      default -> new JsonPrimitive(value.toString());
    };
  }

  private static String respell(String text) {
    return switch (text) {
      case "\\\\" -> text;
      case "\\b" -> "\\u0008";
      case "\\f" -> "\\u000c";
      case "\\u2028" -> "\u2028";
      case "\\u2029" -> "\u2029";
      default -> "\\u" + HexFormat.of().toHexDigits(text.charAt(0));
    };
  }
}
