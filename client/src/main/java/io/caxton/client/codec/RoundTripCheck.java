package io.caxton.client.codec;

import com.google.gson.JsonElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * Compares a value with what its JSON decodes to. It does not rely on the value's {@code equals},
 * which a class may lack, and which ignores a collection's comparator.
 */
final class RoundTripCheck {
  private static final String CONVERTED =
      "Move the conversion from the constructor to a factory method, or declare the exact type";

  private final List<TextFormat<?>> formats;
  private final JsonEncoder encoder;

  RoundTripCheck(List<TextFormat<?>> formats, JsonEncoder encoder) {
    this.formats = formats;
    this.encoder = encoder;
  }

  /** Throws IllegalArgumentException at the first difference. */
  void compare(Object value, Object read, String path) {
    if (isSameScalar(value, read) || (isAbsent(value) && isAbsent(read))) {
      return;
    }
    if (value == null || read == null) {
      compareJson(value, read, path);
    } else if (value instanceof Optional<?> one && read instanceof Optional<?> other) {
      if (one.isPresent() != other.isPresent()) {
        throw changed(path, one, other, "Use a sealed interface instead of a nested Optional");
      }
      compare(one.orElseThrow(), other.orElseThrow(), path);
    } else if (value instanceof Locale && read instanceof Locale && !value.equals(read)) {
      throw changed(path, value, json(read), "Create the locale with Locale.forLanguageTag");
    } else if (TextFormat.find(formats, value.getClass()).isPresent()) {
      compareJson(value, read, path);
    } else if (value instanceof Map<?, ?> one && read instanceof Map<?, ?> other) {
      compareOrder(one, other, path);
      compareMaps(one, other, path);
      compareAddedFields(one, other, path);
    } else if (value instanceof Collection<?> one && read instanceof Collection<?> other) {
      compareOrder(one, other, path);
      compareItems(one, other, path);
      compareAddedFields(one, other, path);
    } else if (value instanceof Object[] one && read instanceof Object[] other) {
      compareItems(Arrays.asList(one), Arrays.asList(other), path);
    } else if (value instanceof Enum<?> one && read instanceof Enum<?> other) {
      throw changed(path, name(one), name(other), "Give one of them another name with @JsonName");
    } else if (hasFields(value) && hasFields(read)) {
      compareFields(value, read, path);
    } else if (value.getClass() == read.getClass()) {
      // Other classes differ only where the declared type is Object, which asks for plain JSON.
      compareJson(value, read, path);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSameScalar(Object value, Object read) {
    return value == read
        || ((value instanceof String || value instanceof Number) && value.equals(read));
  }

  private static boolean isAbsent(Object value) {
    return value == null || Optional.empty().equals(value);
  }

  private static boolean hasFields(Object value) {
    Class<?> type = value.getClass();
    return !(type.isArray()
        || type.getName().startsWith("java.")
        || value instanceof JsonElement
        || value instanceof Enum<?>
        || value instanceof Map<?, ?>
        || value instanceof Collection<?>);
  }

  private void compareFields(Object value, Object read, String path) {
    if (value.getClass() != read.getClass()) {
      throw changed(
          path,
          "a " + value.getClass().getSimpleName(),
          "a " + read.getClass().getSimpleName(),
          "Declare the exact class, or make the declared class sealed");
    }
    ObjectLayout.of(value.getClass())
        .fields()
        .forEach(
            (name, field) ->
                compare(
                    JsonEncoder.read(field, value),
                    JsonEncoder.read(field, read),
                    path + "." + name));
  }

  /** A subclass of a class such as ArrayList is stored without its own fields. */
  private static void compareAddedFields(Object value, Object read, String path) {
    Class<?> type = value.getClass();
    if (type != read.getClass()) {
      return;
    }
    List<Field> added = new ArrayList<>();
    for (; !type.getName().startsWith("java."); type = type.getSuperclass()) {
      added.addAll(List.of(type.getDeclaredFields()));
    }
    if (type == Object.class || Modifier.isAbstract(type.getModifiers())) {
      return; // These fields hold the elements.
    }
    for (Field field : added) {
      if (ObjectLayout.isStored(field) && field.trySetAccessible()) {
        Object ours = JsonEncoder.read(field, value);
        Object theirs = JsonEncoder.read(field, read);
        if (!Objects.equals(ours, theirs) && (ours == null || theirs == null || hasEquals(ours))) {
          throw changed(
              path + "." + field.getName(),
              String.valueOf(ours),
              String.valueOf(theirs),
              "Store a record that contains the collection, or make the field transient");
        }
      }
    }
  }

  private static boolean hasEquals(Object value) {
    try {
      return value.getClass().getMethod("equals", Object.class).getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private void compareMaps(Map<?, ?> value, Map<?, ?> read, String path) {
    Map<String, Map.Entry<?, ?>> entries = new HashMap<>();
    read.entrySet().forEach(entry -> entries.put(keyText(entry.getKey()), entry));
    for (Map.Entry<?, ?> entry : value.entrySet()) {
      String name = keyText(entry.getKey());
      Map.Entry<?, ?> other = entries.remove(name);
      if (other == null) {
        throw changed(path, value, read, CONVERTED);
      }
      compare(entry.getKey(), other.getKey(), path + "." + name);
      compare(entry.getValue(), other.getValue(), path + "." + name);
    }
    if (!entries.isEmpty()) {
      throw changed(path, value, read, CONVERTED);
    }
  }

  private void compareItems(Collection<?> value, Collection<?> read, String path) {
    if (value.size() != read.size()) {
      throw changed(path, value, read, CONVERTED);
    }
    boolean unordered = value instanceof Set<?> || SortedContainers.orderOf(read) != null;
    Iterator<?> others = (unordered ? sorted(read) : read).iterator();
    int index = 0;
    for (Object item : unordered ? sorted(value) : value) {
      compare(item, others.next(), path + "[" + index++ + "]");
    }
  }

  /** Encoding twice sorts the fields, so that a record has the place of its untyped map. */
  private List<?> sorted(Collection<?> items) {
    record Keyed(String json, Object item) {}
    return items.stream()
        .map(item -> new Keyed(json(json(item)).toString(), item))
        .sorted(Comparator.comparing(Keyed::json))
        .map(Keyed::item)
        .toList();
  }

  /** A plain Map or Set promises no order, but it does promise to find the same keys. */
  private static void compareOrder(Object value, Object read, String path) {
    Comparator<?> ours = SortedContainers.orderOf(value);
    Comparator<?> theirs = SortedContainers.orderOf(read);
    if (ours == null) {
      return;
    }
    // A comparator has no equals, and a constructor may create a new one each time.
    boolean lost =
        theirs == null
            ? read instanceof Queue<?> || ours.equals(String.CASE_INSENSITIVE_ORDER)
            : ours.getClass() != theirs.getClass() || !SortedContainers.agree(value, theirs);
    if (lost) {
      throw new IllegalArgumentException(
          path
              + ": the "
              + value.getClass().getSimpleName()
              + " would be read back without its ordering. Store a List, or apply the comparator in"
              + " the record's constructor or the field's initializer");
    }
  }

  private void compareJson(Object value, Object read, String path) {
    String ours = json(value).toString();
    String theirs = json(read).toString();
    if (!ours.equals(theirs)) {
      throw changed(path, ours, theirs, CONVERTED);
    }
  }

  private String keyText(Object key) {
    JsonElement json = json(key);
    return json.isJsonPrimitive() ? json.getAsString() : json.toString();
  }

  private JsonElement json(Object value) {
    return encoder.encode(value, "$", 0);
  }

  private static String name(Enum<?> constant) {
    return constant.getDeclaringClass().getSimpleName() + "." + constant.name();
  }

  private static IllegalArgumentException changed(
      String path, Object value, Object read, String remedy) {
    return new IllegalArgumentException(
        "%s: %s would be read back as %s. %s"
            .formatted(path, JsonText.excerpt(value), JsonText.excerpt(read), remedy));
  }
}
