package io.caxton.client.langchain4j;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.Function;
import java.util.function.Predicate;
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
  private static final Pattern ACCUMULATOR =
      Pattern.compile(
          "java\\.(util\\.(StringJoiner|\\w+Statistics|concurrent\\.atomic\\.\\w+Array)|io\\.(StringWriter|CharArrayWriter|ByteArrayOutputStream))");
  private static final Pattern THREAD_SAFE =
      Pattern.compile("java\\.util\\.(concurrent\\.|Collections\\$Synchronized)");

  /** Without a type, refers to the object with this id. Histories contain this class's name. */
  private record Node(String id, String type, List<Object> slots) {}

  private final String application;
  private final IdentityHashMap<Object, String> ids = new IdentityHashMap<>();
  private final Map<String, Object> objects = new HashMap<>();
  private final Function<Object, String> paths;
  private final Predicate<Object> ambiguous;
  private final Set<String> originals = new HashSet<>();
  private final IdentityHashMap<Set<Object>, Collection<Object>> writtenSets =
      new IdentityHashMap<>();
  private int nodes;

  DataCodec(String toolClass) {
    this(toolClass, value -> null, value -> false);
  }

  /**
   * @param paths gives the path of an object that existed before the call, or null
   * @param ambiguous whether a replay could find another object at that path
   */
  DataCodec(String toolClass, Function<Object, String> paths, Predicate<Object> ambiguous) {
    this.paths = paths;
    this.ambiguous = ambiguous;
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
    return encode(slots, Integer.MAX_VALUE, Set.of());
  }

  Optional<String> encode(
      Map<Object, Object> slots, int charactersMax, Set<Object> interchangeable) {
    var known = new IdentityHashMap<>(ids);
    try {
      return Optional.of(
          PlainValues.encodeReadable(flatten(slots, 0, interchangeable))
              .filter(text -> text.length() <= charactersMax)
              .orElseThrow());
    } catch (ReflectiveOperationException | RuntimeException notData) {
      ids.clear();
      ids.putAll(known);
      return Optional.empty();
    }
  }

  Map<Object, Object> decode(String text) throws ReflectiveOperationException {
    return build((List<?>) PlainValues.decode(text).orElseThrow(ClassNotFoundException::new));
  }

  /** The parts of the tools object that the text holds copies of. */
  static List<String> copiedPaths(String text) {
    return PlainValues.decode(text).stream()
        .flatMap(DataCodec::nodes)
        .filter(node -> !node.type().isEmpty())
        .map(Node::id)
        .filter(id -> id.startsWith(ObjectGraph.TOOLS))
        .toList();
  }

  static Stream<String> namedPaths(String text) {
    return PlainValues.decode(text).stream().flatMap(DataCodec::nodes).map(Node::id);
  }

  private static Stream<Node> nodes(Object stored) {
    if (stored instanceof Node node) {
      return Stream.concat(Stream.of(node), nodes(node.slots()));
    }
    return stored instanceof List<?> flat
        ? flat.stream().flatMap(DataCodec::nodes)
        : Stream.empty();
  }

  void preferOriginal(String path) {
    if (objects.containsKey(path)) {
      originals.add(path);
    }
  }

  @SuppressWarnings("unchecked")
  void write(Object target, Map<Object, Object> slots) throws IllegalAccessException {
    Slots.write(target, slots);
    if (target instanceof Set) {
      writtenSets.put((Set<Object>) target, slots.values());
    }
  }

  /** A member may have entered its set before the fields behind its hash code were restored. */
  void rehash() {
    writtenSets.forEach(
        (set, members) -> {
          if (!set.containsAll(members)) {
            set.clear();
            set.addAll(members);
          }
        });
  }

  /** Whether the value is a library's object, or a new object with one in its fields. */
  boolean isClient(Object value) {
    return isClient(value, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  private boolean isClient(Object value, Set<Object> visited) {
    if (PlainValues.isSingle(value)
        || ids.containsKey(value)
        || value instanceof Iterable
        || value instanceof Map
        || value.getClass().isArray()
        || visited.size() > DEPTH_MAX
        || !visited.add(value)) {
      return false;
    }
    return slots(value)
        .map(
            own ->
                isService(value.getClass(), own)
                    || own.values().stream().anyMatch(part -> isClient(part, visited)))
        .orElseGet(() -> digest(value).isEmpty());
  }

  /** Shows whether a library's value or accumulator has changed, although it cannot be restored. */
  static Optional<Map<Object, Object>> digest(Object value) {
    try {
      if (value instanceof Number
          || value instanceof CharSequence
          || ACCUMULATOR.matcher(value.getClass().getName()).matches()) {
        return Optional.of(Map.of("", value.toString().hashCode()));
      }
      return value instanceof AutoCloseable || !hasEquality(value.getClass())
          ? Optional.empty()
          : Optional.of(Map.of("", value.hashCode()));
    } catch (RuntimeException | StackOverflowError unreadable) {
      return Optional.empty();
    }
  }

  /** A library's values, such as the responses of its client, define what makes them equal. */
  private static boolean hasEquality(Class<?> type) {
    return !Proxy.isProxyClass(type)
        && Stream.of(type.getMethods())
            .anyMatch(
                method ->
                    method.getName().equals("equals")
                        && !method.getDeclaringClass().equals(Object.class));
  }

  /** A copy of a service would be cut off from the state that it shares with other threads. */
  private boolean isService(Class<?> type, Map<Object, Object> slots) {
    return isOwn(type)
        && slots.values().stream()
            .anyMatch(
                field ->
                    !PlainValues.isSingle(field)
                        && !ids.containsKey(field)
                        && THREAD_SAFE.matcher(field.getClass().getName()).lookingAt());
  }

  private List<Object> flatten(Map<Object, Object> slots, int depth, Set<Object> interchangeable)
      throws ReflectiveOperationException {
    List<Object> flat = new ArrayList<>();
    for (var slot : slots.entrySet()) {
      if (ambiguous.test(slot.getKey())
          || (ambiguous.test(slot.getValue()) && !interchangeable.contains(slot.getValue()))) {
        throw new InstantiationException("a member of a set that has others like it");
      }
      flat.add(node(slot.getKey(), depth));
      flat.add(node(slot.getValue(), depth));
    }
    return flat;
  }

  private Object node(Object value, int depth) throws ReflectiveOperationException {
    if (ids.containsKey(value) && !isValueRecord(value)) {
      return new Node(ids.get(value), "", List.of());
    }
    if (PlainValues.isSingle(value) || value instanceof byte[]) {
      return value;
    }
    Class<?> type = value.getClass();
    Map<Object, Object> slots = slots(value).orElseThrow();
    if (isService(type, slots) || depth > DEPTH_MAX || losesOrder(value)) {
      throw new InstantiationException(type.getName());
    }
    if (!type.isRecord() && !(value instanceof Optional)) {
      empty(type, 0);
    }
    String id =
        Optional.ofNullable(ids.getOrDefault(value, paths.apply(value)))
            .orElseGet(() -> "#" + nodes++);
    ids.put(value, id);
    return new Node(id, type.getName(), flatten(slots, depth + 1, Set.of()));
  }

  /** Such a record may come from a shared cache, which a new process does not have. */
  private boolean isValueRecord(Object value) {
    return value instanceof Record
        && slots(value)
            .filter(own -> own.values().stream().allMatch(PlainValues::isSingle))
            .isPresent();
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
    if (originals.contains(node.id()) && !isValueRecord(named(node.id()))) {
      // Later changes may refer to the new objects in the copy.
      build(node.slots());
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
      Object copy = constructor.newInstance(build(node.slots()).values().toArray());
      if (!isValueRecord(copy) || !copy.equals(objects.get(node.id()))) {
        objects.put(node.id(), copy);
      }
    } else if (type.equals(Optional.class)) {
      objects.put(node.id(), Optional.ofNullable(build(node.slots()).get(0)));
    } else {
      objects.put(node.id(), empty(type, node.slots().size() / 2));
      if (isOwn(type) && !type.isArray()) {
        // In a cycle, the object's hash code is needed before its other parts exist.
        for (int i = 0; i < node.slots().size(); i += 2) {
          if (!(node.slots().get(i + 1) instanceof Node)) {
            Slots.write(named(node.id()), build(node.slots().subList(i, i + 2)));
          }
        }
      }
      write(named(node.id()), build(node.slots()));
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
