package io.caxton.client.langchain4j;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts objects that consist of data to {@link PlainValues}, and keeps references to objects
 * that already exist. It builds no library's classes, because any client can write to a history.
 */
final class DataCodec {
  private static final int DEPTH_MAX = 50;
  private static final Pattern CONTAINER =
      Pattern.compile(
          "java\\.(lang\\.StringBuilder|util\\.(concurrent\\.)?(\\w*(List|Set|Map|Deque|LinkedQueue)|Vector|Stack|atomic\\.\\w+))");
  private static final Pattern THREAD_SAFE =
      Pattern.compile("java\\.util\\.(concurrent\\.|Collections\\$Synchronized)");

  /** Without a type, refers to the object with this id. Histories contain this class's name. */
  private record Node(String id, String type, List<Object> slots) {}

  private final String application;
  private final IdentityHashMap<Object, String> ids = new IdentityHashMap<>();
  private final Map<String, Object> objects = new HashMap<>();
  private int nodes;

  DataCodec(String toolClass) {
    application = domain(toolClass);
  }

  /** The first two parts of the package name. */
  private static String domain(String className) {
    return className.replaceFirst("^(([^.]+\\.){0,2}).*", "$1");
  }

  private boolean isOwn(Class<?> type) {
    return (type.isRecord() || domain(type.getName()).equals(application))
        && !type.isHidden()
        && Stream.of("io.caxton.client.", "io.caxton.v1.", "dev.langchain4j.")
            .noneMatch(library -> !type.isRecord() && type.getName().startsWith(library))
        && Stream.of(AutoCloseable.class, Enum.class, Throwable.class)
            .noneMatch(base -> base.isAssignableFrom(type));
  }

  /** Returns whether the object had no id yet. */
  boolean name(Object value, String id) {
    objects.put(id, value);
    return ids.putIfAbsent(value, id) == null;
  }

  Object named(String id) {
    return Optional.ofNullable(objects.get(id)).orElseThrow();
  }

  /** Returns nothing for a single value, and for an object whose contents are not ours to read. */
  Optional<Map<Object, Object>> slots(Object value) {
    try {
      return isOwn(value.getClass())
              && !value.getClass().isArray()
              && !(value instanceof Map || value instanceof Collection)
          ? Optional.of(Slots.ofFields(value))
          : Slots.ofContainer(value);
    } catch (IllegalAccessException | RuntimeException unreadable) {
      return Optional.empty();
    }
  }

  /** Returns nothing unless all of the slots can be restored. */
  Optional<String> encode(Map<Object, Object> slots) {
    var known = new IdentityHashMap<>(ids);
    try {
      return Optional.of(PlainValues.encodeReadable(flatten(slots, 0)).orElseThrow());
    } catch (ReflectiveOperationException | RuntimeException notData) {
      ids.clear();
      ids.putAll(known);
      return Optional.empty();
    }
  }

  Map<Object, Object> decode(String text) throws ReflectiveOperationException {
    return build((List<?>) PlainValues.decode(text).orElseThrow(ClassNotFoundException::new));
  }

  private List<Object> flatten(Map<Object, Object> slots, int depth)
      throws ReflectiveOperationException {
    List<Object> flat = new ArrayList<>();
    for (var slot : slots.entrySet()) {
      flat.add(node(slot.getKey(), depth));
      flat.add(node(slot.getValue(), depth));
    }
    return flat;
  }

  private Object node(Object value, int depth) throws ReflectiveOperationException {
    // A record of values may come from a shared cache, which a new process does not have.
    boolean copied =
        value instanceof Record
            && slots(value)
                .filter(own -> own.values().stream().allMatch(PlainValues::isSingle))
                .isPresent();
    if (ids.containsKey(value) && !copied) {
      return new Node(ids.get(value), "", List.of());
    }
    if (PlainValues.isSingle(value) || value instanceof byte[]) {
      return value;
    }
    Class<?> type = value.getClass();
    Map<Object, Object> slots = slots(value).orElseThrow();
    // A copy of a service would be cut off from the state that it shares with other threads.
    boolean service =
        isOwn(type)
            && slots.values().stream()
                .anyMatch(
                    field ->
                        !PlainValues.isSingle(field)
                            && !ids.containsKey(field)
                            && THREAD_SAFE.matcher(field.getClass().getName()).lookingAt());
    if (service || depth > DEPTH_MAX || losesOrder(value)) {
      throw new InstantiationException(type.getName());
    }
    if (!type.isRecord() && !(value instanceof Optional)) {
      empty(type, 0);
    }
    String id = "#" + nodes++;
    ids.put(value, id);
    return new Node(id, type.getName(), flatten(slots, depth + 1));
  }

  /** A wrapper hides the class of a sorted collection, but passes on its spliterator. */
  private static boolean losesOrder(Object value) {
    if (!((value instanceof Map<?, ?> map ? map.keySet() : value) instanceof Collection<?> keys)) {
      return false;
    }
    Spliterator<?> order = keys.spliterator();
    return order.hasCharacteristics(Spliterator.SORTED)
        && (order.getComparator() != null
            || !(Modifier.isPublic(value.getClass().getModifiers())
                || value.getClass().getSimpleName().matches("Unmodifiable(Map|Set)")));
  }

  private Map<Object, Object> build(List<?> flat) throws ReflectiveOperationException {
    Map<Object, Object> slots = new LinkedHashMap<>();
    for (int i = 0; i < flat.size(); i += 2) {
      slots.put(value(flat.get(i)), value(flat.get(i + 1)));
    }
    return slots;
  }

  private Object value(Object stored) throws ReflectiveOperationException {
    if (!(stored instanceof Node node)) {
      return stored;
    }
    if (node.type().isEmpty()) {
      return named(node.id());
    }
    Class<?> type =
        Class.forName(node.type(), false, Thread.currentThread().getContextClassLoader());
    if (type.isRecord()) {
      List<RecordComponent> parts = List.of(type.getRecordComponents());
      var constructor =
          type.getDeclaredConstructor(
              parts.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      objects.put(node.id(), constructor.newInstance(build(node.slots()).values().toArray()));
    } else if (type.equals(Optional.class)) {
      objects.put(node.id(), Optional.ofNullable(build(node.slots()).get(0)));
    } else {
      objects.put(node.id(), empty(type, node.slots().size() / 2));
      Slots.write(named(node.id()), build(node.slots()));
    }
    return named(node.id());
  }

  private Object empty(Class<?> type, int length) throws ReflectiveOperationException {
    if (type.isArray()) {
      return Array.newInstance(type.componentType(), length);
    }
    if (isOwn(type)
        && !Map.class.isAssignableFrom(type)
        && !Collection.class.isAssignableFrom(type)) {
      // The class's own constructors may need arguments or have side effects.
      Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
      Object constructor =
          factory
              .getMethod("newConstructorForSerialization", Class.class, Constructor.class)
              .invoke(
                  factory.getMethod("getReflectionFactory").invoke(null),
                  type,
                  Object.class.getConstructor());
      return ((Constructor<?>) constructor).newInstance();
    }
    if (CONTAINER.matcher(type.getName()).matches()) {
      return type.getConstructor().newInstance();
    }
    // Programs know the results of List.of and similar methods only by their interfaces.
    if (type.getPackageName().equals("java.util") && !Modifier.isPublic(type.getModifiers())) {
      return Map.class.isAssignableFrom(type)
          ? Collections.synchronizedMap(new LinkedHashMap<>())
          : Set.class.isAssignableFrom(type)
              ? Collections.synchronizedSet(new LinkedHashSet<>())
              : Collections.synchronizedList(new ArrayList<>());
    }
    throw new InstantiationException(type.getName());
  }
}
