package io.caxton.client.langchain4j;

import dev.langchain4j.invocation.InvocationParameters;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Replaces the map of an invocation's parameters, to tell which of several concurrent tools writes
 * each one. It forwards to the original map, which the handler may still hold.
 */
class WatchedParameters extends ConcurrentHashMap<String, Object> {
  private static final long serialVersionUID = 1;

  private final transient ConcurrentHashMap<String, Object> original;

  /** What the last write of a tool left. A view of the map can change it unnoticed. */
  private final transient Map<Object, Optional<Object>> left = new ConcurrentHashMap<>();

  /** When a thread that runs no tool last wrote each parameter. Any tool may have started it. */
  private final transient Map<Object, Long> writtenElsewhere = new ConcurrentHashMap<>();

  WatchedParameters(Map<String, Object> map) {
    original =
        map instanceof WatchedParameters watched
            ? watched.original
            : (ConcurrentHashMap<String, Object>) map;
  }

  static void watch(InvocationParameters parameters) {
    synchronized (parameters) {
      if (parameters.asMap().getClass().equals(ConcurrentHashMap.class)) {
        new WatchedParameters(parameters.asMap()).install(parameters);
      }
    }
  }

  /** LangChain4j has no hook for reads or writes. */
  final void install(InvocationParameters parameters) {
    try {
      var field = InvocationParameters.class.getDeclaredField("map");
      field.setAccessible(true);
      field.set(parameters, this);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of LangChain4j is not supported", e);
    }
  }

  boolean isWrittenOnlyByTools(Object name, long sinceNanos) {
    return left.containsKey(name)
        && Slots.same(left.get(name).orElse(null), original.get(name))
        && writtenElsewhere.getOrDefault(name, sinceNanos) - sinceNanos <= 0;
  }

  private <T> T write(Object name, Supplier<T> change) {
    if (!ParameterChanges.noteWrite(name)) {
      writtenElsewhere.put(name, System.nanoTime());
    }
    T result = change.get();
    left.compute(name, (same, earlier) -> Optional.ofNullable(original.get(name)));
    return result;
  }

  /** A caller that gets an existing object will probably change it. */
  private Object writeIfAbsent(String name, Supplier<Object> change) {
    Object present = original.get(name);
    return present != null && PlainValues.isSingle(present) ? present : write(name, change);
  }

  final Object writeReplace() {
    return original;
  }

  @Override
  public void putAll(Map<? extends String, ?> values) {
    values.forEach(this::put);
  }

  @Override
  public Object put(String name, Object value) {
    return write(name, () -> original.put(name, value));
  }

  @Override
  public Object putIfAbsent(String name, Object value) {
    return writeIfAbsent(name, () -> original.putIfAbsent(name, value));
  }

  @Override
  public Object remove(Object name) {
    return write(name, () -> original.remove(name));
  }

  @Override
  public boolean remove(Object name, Object value) {
    return write(name, () -> original.remove(name, value));
  }

  @Override
  public Object replace(String name, Object value) {
    return write(name, () -> original.replace(name, value));
  }

  @Override
  public boolean replace(String name, Object old, Object value) {
    return write(name, () -> original.replace(name, old, value));
  }

  @Override
  public Object computeIfAbsent(String name, Function<? super String, ?> build) {
    return writeIfAbsent(name, () -> original.computeIfAbsent(name, build));
  }

  @Override
  public Object computeIfPresent(
      String name, BiFunction<? super String, ? super Object, ?> change) {
    return write(name, () -> original.computeIfPresent(name, change));
  }

  @Override
  public Object compute(String name, BiFunction<? super String, ? super Object, ?> change) {
    return write(name, () -> original.compute(name, change));
  }

  @Override
  public Object merge(String name, Object value, BiFunction<Object, Object, ?> change) {
    return write(name, () -> original.merge(name, value, change));
  }

  @Override
  public int size() {
    return original.size();
  }

  @Override
  public boolean isEmpty() {
    return original.isEmpty();
  }

  @Override
  public boolean containsValue(Object value) {
    return original.containsValue(value);
  }

  @Override
  public KeySetView<String, Object> keySet() {
    return original.keySet();
  }

  @Override
  public Collection<Object> values() {
    return original.values();
  }

  @Override
  public Set<Entry<String, Object>> entrySet() {
    return original.entrySet();
  }

  @Override
  public void forEach(BiConsumer<? super String, ? super Object> action) {
    original.forEach(action);
  }

  @Override
  public void clear() {
    original.clear();
  }

  @Override
  public void replaceAll(BiFunction<? super String, ? super Object, ?> change) {
    original.replaceAll(change);
  }

  @Override
  public boolean equals(Object other) {
    return original.equals(other);
  }

  @Override
  public int hashCode() {
    return original.hashCode();
  }

  @Override
  public String toString() {
    return original.toString();
  }

  @Override
  public Object get(Object name) {
    return original.get(name);
  }
}
