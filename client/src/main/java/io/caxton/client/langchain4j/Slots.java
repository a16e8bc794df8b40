package io.caxton.client.langchain4j;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Reads and writes what an object holds directly, by key, index or field name. */
final class Slots {
  private Slots() {}

  /** Returns nothing unless the value is an array, a collection or one of the JDK's holders. */
  static Optional<Map<Object, Object>> ofContainer(Object value) {
    if (value instanceof Map<?, ?> map) {
      return Optional.of(new LinkedHashMap<>(map));
    }
    Object array =
        switch (value) {
          case Collection<?> items -> items.toArray();
          case Optional<?> item -> item.stream().toArray();
          case AtomicBoolean flag -> new Object[] {flag.get()};
          case AtomicInteger number -> new Object[] {number.get()};
          case AtomicLong number -> new Object[] {number.get()};
          case AtomicReference<?> item -> new Object[] {item.get()};
          case StringBuilder text -> new Object[] {text.toString()};
          case byte[] bytes -> new Object[] {Base64.getEncoder().encodeToString(bytes)};
          default -> value;
        };
    if (!array.getClass().isArray()) {
      return Optional.empty();
    }
    Map<Object, Object> slots = new LinkedHashMap<>();
    for (int i = 0; i < Array.getLength(array); i++) {
      slots.put(i, Array.get(array, i));
    }
    return Optional.of(slots);
  }

  static Map<Object, Object> ofFields(Object value) throws IllegalAccessException {
    Map<Object, Object> slots = new LinkedHashMap<>();
    for (var field : fields(value.getClass()).entrySet()) {
      if (!Modifier.isTransient(field.getValue().getModifiers())) {
        slots.put(field.getKey(), field.getValue().get(value));
      }
    }
    return slots;
  }

  /** Replaces the contents of a collection. Other objects keep the slots that are not given. */
  @SuppressWarnings("unchecked")
  static void write(Object target, Map<Object, Object> slots) throws IllegalAccessException {
    Object first = slots.get(0);
    switch (target) {
      case Map<?, ?> map -> ((Map<Object, Object>) map).putAll(slots);
      case Collection<?> items -> {
        items.clear();
        ((Collection<Object>) items).addAll(slots.values());
      }
      case AtomicBoolean flag -> flag.set((Boolean) first);
      case AtomicInteger number -> number.set((Integer) first);
      case AtomicLong number -> number.set((Long) first);
      case AtomicReference<?> item -> ((AtomicReference<Object>) item).set(first);
      case StringBuilder text -> text.replace(0, text.length(), (String) first);
      case byte[] bytes -> ByteBuffer.wrap(bytes).put(Base64.getDecoder().decode((String) first));
      default -> {
        for (var slot : slots.entrySet()) {
          if (slot.getKey() instanceof Integer index) {
            Array.set(target, index, slot.getValue());
          } else {
            Field field = fields(target.getClass()).get((String) slot.getKey());
            // The field may have been declared transient since the change was stored.
            if (!Modifier.isTransient(field.getModifiers())) {
              field.set(target, slot.getValue());
            }
          }
        }
      }
    }
  }

  static boolean isTransient(Object holder, Object name) {
    return !(holder instanceof Map)
        && name instanceof String
        && Stream.<Class<?>>iterate(holder.getClass(), Objects::nonNull, Class::getSuperclass)
            .flatMap(type -> Stream.of(type.getDeclaredFields()))
            .filter(field -> field.getName().equals(name))
            .limit(1)
            .anyMatch(field -> Modifier.isTransient(field.getModifiers()));
  }

  /** Ignores the order, which a set need not keep between processes. */
  static int checksum(Map<Object, Object> slots, Set<Object> keys) {
    return keys.stream()
        .map(slots::get)
        .mapToInt(
            value ->
                value instanceof String || (value instanceof Number && PlainValues.isSingle(value))
                    ? 31 * value.hashCode() + 1
                    : 1)
        .sum();
  }

  /** Valid only within one process. */
  static int hash(Map<Object, Object> slots) {
    return slots.values().stream()
        .map(
            value ->
                PlainValues.isSingle(value)
                    ? Objects.hashCode(value)
                    : System.identityHashCode(value))
        .toList()
        .hashCode();
  }

  @SuppressWarnings("ReferenceEquality")
  static boolean same(Object one, Object other) {
    return one == other || (PlainValues.isSingle(one) && Objects.equals(one, other));
  }

  private static Map<String, Field> fields(Class<?> type) {
    Map<String, Field> fields = new LinkedHashMap<>();
    for (Class<?> own = type; own != null; own = own.getSuperclass()) {
      for (Field field : own.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          fields.put(
              fields.containsKey(field.getName()) ? field.toString() : field.getName(), field);
        }
      }
    }
    return fields;
  }
}
