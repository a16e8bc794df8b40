package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.LostParameters.Kind;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Finds what one tool call does to its invocation parameters, and repeats that in a replay. */
final class ParameterChanges {
  private static final int DEPTH_MAX = 50;
  private static final String USE_DATA =
      "Keep only data in it (values, collections, records and your own classes of these), or return"
          + " the value from the tool. Give a client its own parameter, and read it with"
          + " asMap().computeIfAbsent";
  private static final String USE_TURNS =
      "Run the tools that change it one at a time and start it with the same contents in every"
          + " attempt, or let each tool put its own parameter";

  /** The pass of a handler that first had each object. One that a second pass has is shared. */
  private static final Map<Object, WeakReference<Run>> OWNERS = new MapMaker().weakKeys().makeMap();

  /** The calls in progress in each pass. */
  private static final Map<Run, Set<ParameterChanges>> RUNNING =
      new MapMaker().weakKeys().makeMap();

  /** Orders the values of each parameter, because concurrent tools are replayed in any order. */
  private static final Map<InvocationParameters, Map<String, Integer>> VERSIONS =
      new MapMaker().weakKeys().makeMap();

  /**
   * @param path names the object that was changed in place; empty if the parameter itself was set
   * @param check the version of a parameter that was set, or a checksum of the replaced values
   * @param slots the new values; empty if they are not data
   * @param removed the keys that a map lost
   * @param loss null unless the parameter was set to something that is not data
   * @param raced whether a concurrent tool may have made the change
   */
  record Change(
      String parameter,
      String path,
      int check,
      String slots,
      String removed,
      Kind loss,
      boolean raced) {}

  private record Seen(String parameter, String path, Object object, Map<Object, Object> slots) {}

  private final Run run;
  private final String tool;
  private final String toolClass;
  private final InvocationParameters parameters;
  private final Map<Object, Object> before;
  private final boolean receives;
  private final Collection<Seen> seen = new ConcurrentLinkedQueue<>();
  private final Map<String, Object> existing = Collections.synchronizedMap(new LinkedHashMap<>());
  private final Map<String, Integer> versions;
  private final Thread caller = Thread.currentThread();

  private final Set<ParameterChanges> overlapping = ConcurrentHashMap.newKeySet();

  ParameterChanges(
      Run run, String tool, String toolClass, InvocationParameters parameters, boolean receives) {
    this.receives = receives;
    this.run = run;
    this.tool = tool;
    this.toolClass = toolClass;
    this.parameters = parameters;
    versions = VERSIONS.computeIfAbsent(parameters, unseen -> new ConcurrentHashMap<>());
    Set<ParameterChanges> running =
        RUNNING.computeIfAbsent(run, unseen -> ConcurrentHashMap.newKeySet());
    running.add(this);
    for (ParameterChanges other : running) {
      if (!other.caller.equals(caller)) {
        overlapping.add(other);
        other.overlapping.add(this);
      }
    }
    before = new TreeMap<>(parameters.asMap());
    DataCodec codec = new DataCodec(toolClass);
    before.forEach((name, value) -> visit(codec, (String) name, "/" + name, value, 0));
  }

  private void visit(DataCodec codec, String parameter, String path, Object value, int depth) {
    if (PlainValues.isSingle(value) || depth > DEPTH_MAX) {
      return;
    }
    existing.put(path, value);
    if (codec.name(value, path)) {
      OWNERS.merge(
          value,
          new WeakReference<>(run),
          (first, own) -> first.refersTo(run) ? first : new WeakReference<>(null));
      codec
          .slots(value)
          .ifPresent(
              slots -> {
                seen.add(new Seen(parameter, path, value, slots));
                slots.forEach(
                    (key, part) ->
                        visit(
                            codec,
                            parameter,
                            path + '/' + (value instanceof Set ? part : key),
                            part,
                            depth + 1));
              });
    }
  }

  private boolean isShared(Object value) {
    return !OWNERS.get(value).refersTo(run);
  }

  private DataCodec codec() {
    DataCodec codec = new DataCodec(toolClass);
    existing.forEach((path, value) -> codec.name(value, path));
    return codec;
  }

  <T> T watching(Supplier<T> work) {
    return LostParameters.checking(parameters, work);
  }

  /** The run keeps this object until the handler ends. */
  void release() {
    RUNNING.get(run).remove(this);
    seen.clear();
    if (overlapping.isEmpty()) {
      existing.clear();
    }
  }

  List<Change> find() {
    synchronized (parameters) {
      return compare();
    }
  }

  private List<Change> compare() {
    DataCodec codec = codec();
    List<Change> changes = new ArrayList<>();
    for (Seen old : seen) {
      if (!isShared(old.object())) {
        inPlace(codec, old).ifPresent(changes::add);
      }
    }
    Map<Object, Object> now = new TreeMap<>(parameters.asMap());
    differing(before, now)
        .forEach(
            (name, value) -> {
              String slots = codec.encode(Map.of(name, value)).orElse("");
              changes.add(
                  new Change(
                      (String) name,
                      "",
                      versions.merge((String) name, 1, Integer::sum),
                      slots,
                      "",
                      slots.isEmpty() ? loss(value) : null,
                      false));
            });
    absent(before, now)
        .keySet()
        .forEach(
            name ->
                changes.add(
                    new Change(
                        (String) name,
                        "",
                        versions.merge((String) name, 1, Integer::sum),
                        "",
                        "",
                        null,
                        false)));
    return changes;
  }

  private Optional<Change> inPlace(DataCodec codec, Seen old) {
    Map<Object, Object> now = codec.slots(old.object()).orElse(old.slots());
    Map<Object, Object> slots = differing(old.slots(), now);
    Map<Object, Object> removed = absent(old.slots(), now);
    boolean whole = old.object() instanceof Collection;
    // A resource that was opened on demand will be opened again.
    slots
        .entrySet()
        .removeIf(
            slot ->
                !whole
                    && slot.getValue() instanceof AutoCloseable
                    && old.slots().get(slot.getKey()) == null);
    if (slots.isEmpty() && removed.isEmpty()) {
      return Optional.empty();
    }
    // A change is attributed to the tools that receive the parameters, if there are any.
    List<ParameterChanges> rivals =
        overlapping.stream()
            .filter(
                other ->
                    List.copyOf(other.existing.values()).stream()
                        .anyMatch(part -> same(part, old.object())))
            .toList();
    boolean contested = rivals.stream().anyMatch(other -> other.receives);
    if (contested && !receives) {
      return Optional.empty();
    }
    boolean raced = receives ? contested : !rivals.isEmpty();
    return Optional.of(
        new Change(
            old.parameter(),
            old.path(),
            checksum(old.slots(), (whole ? old.slots() : slots).keySet()),
            codec.encode(whole ? now : slots).orElse(""),
            codec.encode(removed).orElse(""),
            null,
            raced));
  }

  private Kind loss(Object value) {
    if (value instanceof AutoCloseable) {
      return Kind.RESOURCE;
    }
    boolean data =
        value instanceof Collection
            || (value instanceof Map<?, ?> map
                && map.values().stream()
                    .anyMatch(
                        part -> codec().encode(Collections.singletonMap(0, part)).isPresent()));
    return data ? Kind.PARTLY_DATA : Kind.REBUILDABLE;
  }

  void repeat(List<Change> changes) {
    DataCodec codec = codec();
    for (Change change : changes) {
      String remedy = change.slots().isEmpty() ? USE_DATA : USE_TURNS;
      try {
        synchronized (parameters) {
          if (apply(codec, change)) {
            continue;
          }
        }
      } catch (ReflectiveOperationException | RuntimeException changed) {
        remedy = "Keep its classes and structure as they were when the tool ran (" + changed + ")";
      }
      throw RecordedCall.reject(run, problem(change.parameter(), remedy));
    }
  }

  /** Older clients stored whole values, and did not say what kind of object they left out. */
  void repeat(Map<String, String> values, List<String> removed) {
    removed.forEach(parameters.asMap()::remove);
    values.forEach(
        (name, text) ->
            PlainValues.decode(text)
                .ifPresentOrElse(
                    value -> parameters.put(name, value),
                    () ->
                        repeat(
                            List.of(
                                new Change(
                                    name,
                                    "",
                                    versions.getOrDefault(name, 0),
                                    "",
                                    "",
                                    Kind.RESOURCE,
                                    false)))));
  }

  private boolean apply(DataCodec codec, Change change) throws ReflectiveOperationException {
    String name = change.parameter();
    if (change.path().isEmpty()) {
      if (versions.merge(name, change.check(), Math::max) > change.check()) {
        return true;
      }
      if (change.loss() != null) {
        LostParameters.add(run, parameters, name, change.loss(), problem(name, USE_DATA));
      } else if (change.slots().isEmpty()) {
        parameters.asMap().remove(name);
      } else {
        try {
          Slots.write(parameters.asMap(), codec.decode(change.slots()));
        } catch (NoSuchElementException holdsLostObject) {
          LostParameters.add(run, parameters, name, Kind.REBUILDABLE, problem(name, USE_DATA));
        }
      }
      return true;
    }
    // A lost parameter is checked when it is read.
    if (!before.containsKey(name)
        || isShared(existing.getOrDefault(change.path(), before.get(name)))) {
      return true;
    }
    if (change.raced() || change.slots().isEmpty()) {
      return false;
    }
    Object target = codec.named(change.path());
    Map<Object, Object> slots = codec.decode(change.slots());
    Map<Object, Object> now = codec.slots(target).orElseThrow();
    if (checksum(now, (target instanceof Collection ? now : slots).keySet()) != change.check()) {
      return false;
    }
    if (target instanceof Map<?, ?> map) {
      map.keySet().removeAll(codec.decode(change.removed()).keySet());
    }
    Slots.write(target, slots);
    return true;
  }

  private String problem(String name, String remedy) {
    return "tool '%s' changed the invocation parameter '%s', which cannot be restored in a replay. %s. The tool's result is kept"
        .formatted(tool, name, remedy);
  }

  /** Ignores the order, which a set need not keep between processes. */
  private static int checksum(Map<Object, Object> slots, Set<Object> keys) {
    return keys.stream()
        .map(slots::get)
        .mapToInt(
            value ->
                value instanceof String || (value instanceof Number && PlainValues.isSingle(value))
                    ? 31 * value.hashCode() + 1
                    : 1)
        .sum();
  }

  private static Map<Object, Object> differing(Map<Object, Object> old, Map<Object, Object> now) {
    Map<Object, Object> slots = new LinkedHashMap<>(now);
    slots
        .entrySet()
        .removeIf(
            slot ->
                old.containsKey(slot.getKey()) && same(slot.getValue(), old.get(slot.getKey())));
    return slots;
  }

  private static Map<Object, Object> absent(Map<Object, Object> old, Map<Object, Object> now) {
    Map<Object, Object> keys = new LinkedHashMap<>();
    old.keySet().stream().filter(key -> !now.containsKey(key)).forEach(key -> keys.put(key, null));
    return keys;
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean same(Object one, Object other) {
    return one == other || (PlainValues.isSingle(one) && Objects.equals(one, other));
  }
}
