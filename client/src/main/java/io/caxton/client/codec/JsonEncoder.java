package io.caxton.client.codec;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Builds canonical JSON from a value's runtime class, so the declared type never changes it. */
final class JsonEncoder {
  private final List<TextFormat<?>> formats;

  JsonEncoder(List<TextFormat<?>> formats) {
    this.formats = formats;
  }

  JsonElement encode(Object value, String path, int depth) {
    if (depth > JsonText.DEPTH_MAX) {
      throw new IllegalArgumentException(
          JsonText.excerpt(path) + ": the value contains itself or is nested too deeply");
    }
    if (value == null) {
      return JsonNull.INSTANCE;
    }
    Optional<TextFormat<?>> format = TextFormat.find(formats, value.getClass());
    if (format.isPresent()) {
      return new JsonPrimitive(format.get().print(value));
    }
    return switch (value) {
      case Boolean flag -> new JsonPrimitive(flag);
      case Double number when !Double.isFinite(number) -> new JsonPrimitive(number.toString());
      case Float number when !Float.isFinite(number) -> new JsonPrimitive(number.toString());
      case Number number -> new JsonPrimitive(number);
      case Enum<?> constant -> new JsonPrimitive(ObjectLayout.nameOf(constant));
      case Optional<?> optional -> encode(optional.orElse(null), path, depth);
      case OptionalInt number -> encode(number.stream().boxed().findAny(), path, depth);
      case OptionalLong number -> encode(number.stream().boxed().findAny(), path, depth);
      case OptionalDouble number -> encode(number.stream().boxed().findAny(), path, depth);
      case Map<?, ?> map -> map(map, path, depth);
      case Collection<?> items -> array(items.toArray(), items instanceof Set<?>, path, depth);
      case JsonObject object -> map(object.asMap(), path, depth);
      case JsonArray array -> encode(array.asList(), path, depth);
      case JsonElement scalar -> scalar;
      default ->
          value.getClass().isArray()
              ? array(value, false, path, depth)
              : object(value, path, depth);
    };
  }

  private JsonArray array(Object items, boolean sorted, String path, int depth) {
    JsonArray array = new JsonArray();
    for (int i = 0; i < Array.getLength(items); i++) {
      array.add(encode(Array.get(items, i), path + "[" + i + "]", depth + 1));
    }
    if (sorted) {
      array.asList().sort(Comparator.comparing(JsonElement::toString));
    }
    return array;
  }

  private JsonObject map(Map<?, ?> map, String path, int depth) {
    Map<String, JsonElement> sorted = new TreeMap<>();
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      JsonElement key = encode(entry.getKey(), path, depth + 1);
      String name = key.isJsonPrimitive() ? key.getAsString() : key.toString();
      if (key.isJsonNull() || sorted.containsKey(name)) {
        throw new IllegalArgumentException(
            path + ": the map key " + name + " is null or ambiguous");
      }
      sorted.put(name, encode(entry.getValue(), path + "." + name, depth + 1));
    }
    JsonObject object = new JsonObject();
    sorted.forEach(object::add);
    return object;
  }

  private JsonObject object(Object value, String path, int depth) {
    ObjectLayout layout;
    try {
      layout = ObjectLayout.of(value.getClass());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
    JsonObject object = new JsonObject();
    layout.tag().ifPresent(tag -> object.addProperty(ObjectLayout.TAG_FIELD, tag));
    layout
        .fields()
        .forEach(
            (name, field) ->
                object.add(name, encode(read(field, value), path + "." + name, depth + 1)));
    return object;
  }

  static Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
