package io.caxton.client.codec;

import com.google.common.primitives.Primitives;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Binds JSON to Java types. Gson's own binding is not used because it turns missing fields and
 * unknown enum constants into null, and coerces values of the wrong type.
 */
final class JsonDecoder {
  private static final Map<Class<?>, Object> EMPTY =
      Map.of(
          Optional.class,
          Optional.empty(),
          OptionalInt.class,
          OptionalInt.empty(),
          OptionalLong.class,
          OptionalLong.empty(),
          OptionalDouble.class,
          OptionalDouble.empty());
  private static final List<Class<?>> CONTAINERS =
      List.of(
          ArrayList.class,
          LinkedHashSet.class,
          TreeSet.class,
          ArrayDeque.class,
          LinkedHashMap.class,
          TreeMap.class,
          ConcurrentHashMap.class);

  private final List<TextFormat<?>> formats;
  private final boolean ignoresUnknownFields;

  JsonDecoder(List<TextFormat<?>> formats, boolean ignoresUnknownFields) {
    this.formats = formats;
    this.ignoresUnknownFields = ignoresUnknownFields;
  }

  Object decode(byte[] bytes, Type declared) {
    ResolvedType type = ResolvedType.of(declared == void.class ? Void.class : declared);
    if (bytes.length == 0 && (type.raw() == Void.class || EMPTY.containsKey(type.raw()))) {
      return EMPTY.get(type.raw());
    }
    return decode(JsonText.parse(bytes, type.raw().getSimpleName()), type, "$");
  }

  Object decode(JsonElement json, ResolvedType type, String path) {
    if (json.isJsonNull() && !type.raw().isPrimitive()) {
      return type.raw() == JsonElement.class ? json : EMPTY.get(type.raw());
    }
    try {
      return bind(json, type, path);
    } catch (InvocationTargetException e) {
      Throwable cause = e.getCause();
      throw new DecodeException(
          path,
          "the constructor of %s rejected %s: %s"
              .formatted(
                  type,
                  JsonText.excerpt(json),
                  Objects.requireNonNullElse(cause.getMessage(), cause)),
          cause);
    } catch (ReflectiveOperationException e) {
      throw new DecodeException(path, "cannot create an instance of " + type, e);
    } catch (IllegalArgumentException e) {
      throw new DecodeException(path, e.getMessage(), e);
    }
  }

  private Object bind(JsonElement json, ResolvedType type, String path)
      throws ReflectiveOperationException {
    Class<?> raw = Primitives.wrap(type.raw());
    Optional<TextFormat<?>> format = TextFormat.find(formats, raw);
    if (format.isPresent()) {
      return text(json, format.get(), path);
    }
    if (raw == Object.class) {
      return decode(json, ResolvedType.of(naturalType(json)), path);
    }
    if (EMPTY.containsKey(raw)) {
      return optional(json, type, path);
    }
    if (raw.isEnum()) {
      return constant(json, type, Stream.of(raw), path);
    }
    if (raw == Void.class && (ignoresUnknownFields || json.equals(new JsonObject()))) {
      return null;
    }
    if (raw.isInstance(json)) {
      return json;
    }
    boolean sequence = raw.isArray() || Collection.class.isAssignableFrom(raw);
    boolean number = Number.class.isAssignableFrom(raw);
    return switch (json) {
      case JsonPrimitive value when number ->
          JsonNumbers.convert(value, raw).orElseThrow(() -> mismatch(json, type, path));
      case JsonPrimitive value when raw == Boolean.class && value.isBoolean() ->
          value.getAsBoolean();
      case JsonPrimitive value when raw.isSealed() ->
          constant(value, type, type.subtypes().values().stream().map(ResolvedType::raw), path);
      case JsonArray array when sequence ->
          raw.isArray() ? array(array, type, path) : collection(array, type, path);
      case JsonObject object when Map.class.isAssignableFrom(raw) -> map(object, type, path);
      case JsonObject object when !sequence && !number && !Primitives.isWrapperType(raw) ->
          object(object, raw.isSealed() ? subtype(object, type, path) : type, path);
      default -> throw mismatch(json, type, path);
    };
  }

  private static Class<?> naturalType(JsonElement json) {
    if (json instanceof JsonPrimitive value) {
      return value.isNumber() ? Number.class : value.isBoolean() ? Boolean.class : String.class;
    }
    return json.isJsonArray() ? List.class : Map.class;
  }

  private static Object text(JsonElement json, TextFormat<?> format, String path) {
    String expected = format.type() == byte[].class ? "Base64 text" : format.type().getSimpleName();
    if (!isString(json)) {
      throw mismatch(json, expected, path);
    }
    try {
      return format.parse().apply(json.getAsString());
    } catch (RuntimeException e) {
      throw new DecodeException(path, expectation(json, expected), e);
    }
  }

  private Object optional(JsonElement json, ResolvedType type, String path) {
    return switch (EMPTY.get(type.raw())) {
      case OptionalInt unused ->
          OptionalInt.of((int) decode(json, ResolvedType.of(int.class), path));
      case OptionalLong unused ->
          OptionalLong.of((long) decode(json, ResolvedType.of(long.class), path));
      case OptionalDouble unused ->
          OptionalDouble.of((double) decode(json, ResolvedType.of(double.class), path));
      default -> Optional.ofNullable(decode(json, type.argument(Optional.class, 0), path));
    };
  }

  private static Object constant(
      JsonElement json, ResolvedType type, Stream<Class<?>> candidates, String path) {
    List<String> names = new ArrayList<>();
    for (Class<?> candidate : candidates.filter(Class::isEnum).toList()) {
      for (Object constant : candidate.getEnumConstants()) {
        String name = ObjectLayout.nameOf((Enum<?>) constant);
        if (isString(json) && name.equals(json.getAsString())) {
          return constant;
        }
        names.add(name);
      }
    }
    throw mismatch(json, names.isEmpty() ? type : type + ", one of " + names, path);
  }

  private Object array(JsonArray json, ResolvedType type, String path) {
    ResolvedType component = type.arrayComponent();
    Object array = Array.newInstance(component.raw(), json.size());
    for (int i = 0; i < json.size(); i++) {
      Array.set(array, i, decode(json.get(i), component, path + "[" + i + "]"));
    }
    return array;
  }

  private Object collection(JsonArray json, ResolvedType type, String path)
      throws ReflectiveOperationException {
    ResolvedType element = type.argument(Collection.class, 0);
    Collection<Object> items = container(type, element);
    for (int i = 0; i < json.size(); i++) {
      String at = path + "[" + i + "]";
      try {
        items.add(decode(json.get(i), element, at));
      } catch (NullPointerException | ClassCastException e) {
        throw mismatch(json.get(i), "an element of " + type, at);
      }
    }
    return items;
  }

  private Object map(JsonObject json, ResolvedType type, String path)
      throws ReflectiveOperationException {
    ResolvedType keyType = type.argument(Map.class, 0);
    ResolvedType valueType = type.argument(Map.class, 1);
    boolean textKeys =
        keyType.raw() == Object.class
            || keyType.raw().isEnum()
            || TextFormat.find(formats, keyType.raw()).isPresent();
    Map<Object, Object> map = container(type, keyType);
    for (String name : json.keySet()) {
      String at = path + "." + JsonText.excerpt(name);
      Object key = decode(textKeys ? new JsonPrimitive(name) : jsonOrText(name), keyType, at);
      try {
        if (!ignoresUnknownFields && map.containsKey(key)) {
          throw new DecodeException(at, "another field stands for the same key");
        }
        map.put(key, decode(json.get(name), valueType, at));
      } catch (NullPointerException | ClassCastException e) {
        throw mismatch(json.get(name), "an entry of " + type, at);
      }
    }
    return map;
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static <C> C container(ResolvedType type, ResolvedType element)
      throws ReflectiveOperationException {
    if (type.raw() == EnumSet.class) {
      return (C) EnumSet.noneOf((Class) element.raw());
    }
    if (type.raw() == EnumMap.class) {
      return (C) new EnumMap(element.raw());
    }
    return (C)
        CONTAINERS.stream()
            .filter(type.raw()::isAssignableFrom)
            .findFirst()
            .orElse(type.raw())
            .getConstructor()
            .newInstance();
  }

  private static ResolvedType subtype(JsonObject json, ResolvedType type, String path) {
    JsonElement tag = json.get(ObjectLayout.TAG_FIELD);
    ResolvedType subtype = isString(tag) ? type.subtypes().get(tag.getAsString()) : null;
    if (subtype == null) {
      throw mismatch(
          tag,
          "a subtype of " + type + ", one of " + type.subtypes().keySet(),
          path + "." + ObjectLayout.TAG_FIELD);
    }
    return subtype;
  }

  private Object object(JsonObject json, ResolvedType type, String path)
      throws ReflectiveOperationException {
    ObjectLayout layout = ObjectLayout.of(type.raw());
    JsonElement tag = json.get(ObjectLayout.TAG_FIELD);
    if (layout.tag().isPresent()
        && tag != null
        && !tag.equals(new JsonPrimitive(layout.tag().get()))) {
      throw mismatch(tag, layout.tag().get(), path + "." + ObjectLayout.TAG_FIELD);
    }
    for (String name : json.keySet()) {
      if (!ignoresUnknownFields && !layout.accepts(name)) {
        throw new DecodeException(
            path + "." + JsonText.excerpt(name),
            "unknown field with the value %s; %s has the fields %s"
                .formatted(JsonText.excerpt(json.get(name)), type, layout.fields().keySet()));
      }
    }
    List<Object> values = new ArrayList<>();
    layout
        .fields()
        .forEach(
            (name, field) -> values.add(field(json.get(name), field, type, path + "." + name)));
    return layout.create(values);
  }

  private Object field(JsonElement json, Field field, ResolvedType owner, String path) {
    ResolvedType type = owner.member(field.getGenericType());
    if (json != null) {
      return decode(json, type, path);
    }
    JsonDefault fallback = field.getAnnotation(JsonDefault.class);
    if (fallback != null) {
      return decode(jsonOrText(fallback.value()), type, path);
    }
    if (EMPTY.containsKey(type.raw())) {
      return EMPTY.get(type.raw());
    }
    throw new DecodeException(
        path,
        "expected %s, but the field is missing; %s requires it because it is not Optional and has no @JsonDefault"
            .formatted(type, owner));
  }

  private static JsonElement jsonOrText(String text) {
    try {
      return JsonText.parse(JsonText.utf8(text), "a value");
    } catch (DecodeException e) {
      return new JsonPrimitive(text);
    }
  }

  private static boolean isString(JsonElement json) {
    return json instanceof JsonPrimitive value && value.isString();
  }

  private static DecodeException mismatch(JsonElement json, Object expected, String path) {
    return new DecodeException(path, expectation(json, expected));
  }

  private static String expectation(JsonElement json, Object expected) {
    return "expected "
        + expected
        + (json == null ? ", but the field is missing" : ", but found " + JsonText.excerpt(json));
  }
}
