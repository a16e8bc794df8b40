package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.LostParameters.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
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

/**
 * Finds what one tool call does to its invocation parameters and its tools object, and repeats that
 * in a replay.
 */
final class ParameterChanges {
  private static final int DEPTH_MAX = 50;

  /** A large cache in a field must not make a result too large to store. */
  private static final int FIELD_CHARACTERS_MAX = 256 * 1024;

  /** The name and path of the tools object. A parameter's path begins with a slash. */
  private static final String TOOLS = "<this>";

  private static final String USE_DATA =
      "Keep only data in it (values, collections, records and your own classes of these), or return"
          + " the value from the tool. Give a client its own parameter, and read it with"
          + " asMap().computeIfAbsent";
  private static final String USE_TURNS =
      "Run the tools that change it one at a time and start it with the same contents in every"
          + " attempt, or let each tool put its own parameter";

  /**
   * @param started the idempotency keys of the calls that have run their tool
   * @param included the restored changes, by the keys of other calls that may have had a part in
   *     them
   * @param versions orders the values of each slot, because concurrent tools are replayed in any
   *     order
   * @param made the versions that calls in this pass gave each object, which a retried step replays
   */
  private record Pass(
      Set<ParameterChanges> running,
      Set<String> started,
      Map<String, Change> included,
      Map<Object, Map<Object, Integer>> versions,
      Map<Object, Set<Integer>> made) {}

  private static final Map<Run, Pass> PASSES = new MapMaker().weakKeys().makeMap();

  /** The key of an object's latest version among the versions of its slots. */
  private enum Whole {
    OBJECT
  }

  /**
   * @param path names the object that was changed in place; empty if the parameter itself was set
   * @param version counts the changes to the parameter or object
   * @param check a checksum of the replaced values
   * @param slots the new values; empty if they are not data
   * @param removed the keys that a map lost
   * @param loss null unless the parameter was set to something that is not data
   * @param raced whether a concurrent tool may have made the change
   * @param rivals the idempotency keys of those concurrent calls that had started
   */
  record Change(
      String parameter,
      String path,
      int version,
      int check,
      String slots,
      String removed,
      Kind loss,
      boolean raced,
      List<String> rivals) {
    static Change of(Object parameter, int version, String slots, Kind loss) {
      return new Change((String) parameter, "", version, 0, slots, "", loss, false, List.of());
    }
  }

  /** An object as the call found it. The holder is null for a parameter or the tools object. */
  private record Seen(
      Seen holder,
      String parameter,
      String path,
      String site,
      Object object,
      int version,
      Map<Object, Object> slots) {}

  private final Run run;
  private final String tool;
  private final String toolClass;
  private final InvocationParameters parameters;
  private final Map<Object, Object> before = new TreeMap<>();
  private final Object tools;
  private final Pass pass;
  private final boolean receives;
  private final Collection<Seen> seen = new ConcurrentLinkedQueue<>();
  private final Map<String, Object> existing = Collections.synchronizedMap(new LinkedHashMap<>());
  private final Map<Object, Integer> versions;
  private final Thread caller = Thread.currentThread();

  private final Set<ParameterChanges> overlapping = ConcurrentHashMap.newKeySet();
  private volatile String callKey;
  private boolean replaying;

  ParameterChanges(
      Run run,
      String tool,
      String toolClass,
      Object tools,
      InvocationParameters parameters,
      boolean receives) {
    this.receives = receives;
    this.run = run;
    this.tool = tool;
    this.toolClass = toolClass;
    this.parameters = parameters;
    this.tools = tools;
    pass =
        PASSES.computeIfAbsent(
            run,
            unseen ->
                new Pass(
                    ConcurrentHashMap.newKeySet(),
                    ConcurrentHashMap.newKeySet(),
                    new ConcurrentHashMap<>(),
                    new MapMaker().weakKeys().makeMap(),
                    new MapMaker().weakKeys().makeMap()));
    versions = versions(parameters);
  }

  private Map<Object, Integer> versions(Object value) {
    return pass.versions()
        .computeIfAbsent(value, unseen -> Collections.synchronizedMap(new HashMap<>()));
  }

  private int version(Object value) {
    return pass.versions().getOrDefault(value, Map.of()).getOrDefault(Whole.OBJECT, 0);
  }

  /** Must be followed by {@link #release}, even if it throws. */
  void begin() {
    pass.running().add(this);
    for (ParameterChanges other : pass.running()) {
      if (!other.caller.equals(caller)) {
        overlapping.add(other);
        other.overlapping.add(this);
      }
    }
    before.putAll(parameters.asMap());
    visitRoots();
  }

  private void visitRoots() {
    DataCodec codec = new DataCodec(toolClass);
    before.forEach(
        (name, value) ->
            visit(codec, null, (String) name, "/" + name, toolClass + '/' + name, value, 0));
    visit(codec, null, TOOLS, TOOLS, toolClass, tools, 0);
  }

  private void visit(
      DataCodec codec,
      Seen holder,
      String parameter,
      String path,
      String from,
      Object value,
      int depth) {
    if (PlainValues.isSingle(value) || depth > DEPTH_MAX) {
      return;
    }
    existing.putIfAbsent(path, value);
    // A singleton can hold the whole application. Only a recorded change can refer to its parts.
    if (!codec.name(value, path)
        || (Lifetimes.isShared(run, value) && parameter.equals(TOOLS) && !replaying)) {
      return;
    }
    int version = version(value);
    Optional<Map<Object, Object>> slots = codec.slots(value);
    if (slots.isEmpty()) {
      return;
    }
    String site = from + ':' + value.getClass().getName();
    Seen found = new Seen(holder, parameter, path, site, value, version, slots.get());
    seen.add(found);
    Map<Integer, Integer> positions = new HashMap<>();
    found
        .slots()
        .forEach(
            (key, part) -> {
              Object name = value instanceof Set ? part : key;
              if (!PlainValues.isSingle(name)) {
                // Hash order differs between passes, so positions count only members that look
                // alike.
                int look = codec.slots(name).map(own -> checksum(own, own.keySet())).orElse(0);
                name = look + "#" + positions.merge(look, 1, Integer::sum);
                visit(codec, found, parameter, path + '/' + name + "#key", site, key, depth + 1);
              }
              boolean field = key instanceof String && !(value instanceof Map);
              visit(
                  codec,
                  found,
                  parameter,
                  path + '/' + name,
                  field ? site + '.' + key : site,
                  part,
                  depth + 1);
            });
  }

  private boolean isShared(Seen part) {
    return part != null && (Lifetimes.isShared(run, part.object()) || isShared(part.holder()));
  }

  private List<Seen> noteUnshared() {
    List<Seen> own = seen.stream().filter(part -> !isShared(part)).toList();
    own.forEach(part -> Lifetimes.noteUnshared(run, part.site()));
    return own;
  }

  /** A parameter never refers to the parts of the tools object, which a replay may lack. */
  private DataCodec codec() {
    return naming(new DataCodec(toolClass), "/");
  }

  private DataCodec naming(DataCodec codec, String prefix) {
    existing.forEach(
        (path, value) -> {
          if (path.startsWith(prefix)) {
            codec.name(value, path);
          }
        });
    return codec;
  }

  <T> T watching(Supplier<T> work) {
    callKey = RecordedTools.idempotencyKey();
    pass.started().add(callKey);
    Optional.ofNullable(pass.included().get(callKey))
        .ifPresent(change -> cannotRestore(change, USE_TURNS));
    return LostParameters.checking(parameters, work);
  }

  /** The run keeps this object until the handler ends. */
  void release() {
    pass.running().remove(this);
    seen.clear();
    if (overlapping.isEmpty()) {
      existing.clear();
    }
  }

  List<Change> find() {
    List<Change> changes;
    synchronized (pass) {
      changes = compare();
    }
    for (Change change : changes) {
      if (change.path().isEmpty()
          ? change.loss() != null && change.loss() != Kind.RESOURCE
          : change.slots().isEmpty()) {
        warn(change, USE_DATA);
      } else if (!change.rivals().isEmpty() && !change.parameter().equals(TOOLS)) {
        warn(change, USE_TURNS);
      }
    }
    return changes;
  }

  private List<Change> compare() {
    DataCodec codec = codec();
    List<Change> changes = new ArrayList<>();
    List<Seen> own = noteUnshared();
    for (Seen old : own) {
      if (!old.parameter().equals(TOOLS)) {
        inPlace(codec, old, Integer.MAX_VALUE).ifPresent(changes::add);
      }
    }
    Map<Object, Object> now = new TreeMap<>(parameters.asMap());
    differing(before, now)
        .forEach(
            (name, value) -> {
              String slots = codec.encode(Map.of(name, value)).orElse("");
              changes.add(
                  Change.of(
                      name,
                      versions.merge(name, 1, Integer::sum),
                      slots,
                      slots.isEmpty() ? loss(value) : null));
            });
    absent(before, now)
        .keySet()
        .forEach(
            name -> changes.add(Change.of(name, versions.merge(name, 1, Integer::sum), "", null)));
    naming(codec, TOOLS);
    int room = FIELD_CHARACTERS_MAX;
    for (Seen old : own) {
      if (old.parameter().equals(TOOLS) && room > 0) {
        Optional<Change> change = inPlace(codec, old, room);
        change.ifPresent(changes::add);
        room -= change.map(found -> found.toString().length()).orElse(0);
        if (room <= 0) {
          warn(changes.getLast(), USE_DATA);
        }
      }
    }
    return changes;
  }

  private Optional<Change> inPlace(DataCodec codec, Seen old, int room) {
    Map<Object, Object> now = codec.slots(old.object()).orElse(old.slots());
    Map<Object, Object> slots = differing(old.slots(), now);
    Map<Object, Object> removed = absent(old.slots(), now);
    boolean whole = old.object() instanceof Collection;
    boolean field = old.parameter().equals(TOOLS);
    // A concurrent call may have recorded a value that this one has set back.
    boolean overtaken = version(old.object()) > old.version();
    if (overtaken) {
      versions(old.object())
          .forEach(
              (key, version) -> {
                if (version > old.version() && !(key instanceof Whole)) {
                  (now.containsKey(key) ? slots : removed).put(key, now.get(key));
                }
              });
    }
    // A resource that was opened on demand will be opened again, unless a flag says that it is
    // open.
    boolean flagged = field && slots.containsValue(true);
    slots
        .entrySet()
        .removeIf(
            slot ->
                !whole
                    && !flagged
                    && slot.getValue() instanceof AutoCloseable
                    && old.slots().get(slot.getKey()) == null);
    if (slots.isEmpty() && removed.isEmpty() && !overtaken) {
      return Optional.empty();
    }
    // A change is attributed to the tools that receive the parameters, if there are any.
    List<ParameterChanges> rivals = rivals(old);
    if (!field && !receives && rivals.stream().anyMatch(other -> other.receives)) {
      return Optional.empty();
    }
    int version = versions(old.object()).merge(Whole.OBJECT, 1, Integer::sum);
    pass.made().computeIfAbsent(old.object(), unseen -> ConcurrentHashMap.newKeySet()).add(version);
    if (!whole) {
      keepNewer(old.object(), slots, version);
      keepNewer(old.object(), removed, version);
    }
    String values = codec.encode(whole ? now : slots).orElse("");
    String keys = codec.encode(removed).orElse("");
    boolean stored = !keys.isEmpty() && values.length() + keys.length() <= room;
    return Optional.of(
        new Change(
            old.parameter(),
            old.path(),
            version,
            checksum(old.slots(), (whole ? old.slots() : slots).keySet()),
            stored ? values : "",
            stored ? keys : "",
            null,
            overtaken || !rivals.isEmpty(),
            rivals.stream().map(other -> other.callKey).filter(Objects::nonNull).toList()));
  }

  private List<ParameterChanges> rivals(Seen old) {
    return overlapping.stream()
        .filter(other -> other.receives || !receives || old.parameter().equals(TOOLS))
        .filter(
            other ->
                List.copyOf(other.existing.values()).stream()
                    .anyMatch(part -> same(part, old.object())))
        .toList();
  }

  /** Gives the slots this version, and drops those that already have a later one. */
  private void keepNewer(Object target, Map<Object, Object> slots, int version) {
    slots.keySet().removeIf(key -> versions(target).merge(key, version, Math::max) > version);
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
    if (changes.stream().anyMatch(change -> !change.path().isEmpty())) {
      replaying = true;
      visitRoots();
      noteUnshared();
    }
    DataCodec codec = naming(codec(), TOOLS);
    for (Change change : changes) {
      // A singleton in a new process may lack the part that was changed.
      Optional<Seen> own =
          seen.stream()
              .filter(
                  part ->
                      (change.path() + '/').startsWith(part.path() + '/')
                          || same(part.object(), existing.get(change.path())))
              .max(
                  Comparator.comparing(
                          (Seen part) -> same(part.object(), existing.get(change.path())))
                      .thenComparingInt(part -> part.path().length()));
      // A lost parameter is checked when it is read.
      boolean skipped =
          !change.path().isEmpty()
              && own.map(
                      part ->
                          isShared(part)
                              || pass.made()
                                  .getOrDefault(part.object(), Set.of())
                                  .contains(change.version()))
                  .orElse(!before.containsKey(change.parameter()));
      if (!skipped) {
        own.ifPresent(part -> Lifetimes.requireOwn(run, part.site()));
      }
      String remedy = change.slots().isEmpty() ? USE_DATA : USE_TURNS;
      try {
        synchronized (pass) {
          if (skipped) {
            // Later changes may refer to the objects in this one.
            codec.decode(change.slots());
          } else if (change.path().isEmpty()) {
            set(codec, change);
            continue;
          } else if (!change.slots().isEmpty() && apply(codec, change, own.orElseThrow())) {
            continue;
          }
        }
      } catch (ReflectiveOperationException | RuntimeException changed) {
        remedy = "Keep its classes and structure as they were when the tool ran (" + changed + ")";
      }
      if (!skipped) {
        cannotRestore(change, remedy);
      }
    }
  }

  /** A field may be a counter or cache that no result depends on. */
  private void cannotRestore(Change change, String remedy) {
    if (!change.parameter().equals(TOOLS)) {
      throw RecordedCall.reject(run, problem(change.parameter(), remedy));
    }
    warn(change, remedy);
  }

  private void warn(Change change, String remedy) {
    RecordedTools.warnOnce(
        List.of(toolClass, tool, change.parameter().equals(TOOLS), remedy.equals(USE_TURNS)),
        change.parameter().equals(TOOLS)
            ? "a replay cannot restore all that tool '%s' changed in the fields of %s. If a result depends on them, also put the object into the InvocationParameters"
                .formatted(tool, toolClass)
            : "a replay may fail because tool '%s' changed the invocation parameter '%s'. %s"
                .formatted(tool, change.parameter(), remedy));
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
                                Change.of(
                                    name, versions.getOrDefault(name, 0), "", Kind.RESOURCE)))));
  }

  private void set(DataCodec codec, Change change) throws ReflectiveOperationException {
    String name = change.parameter();
    if (versions.merge(name, change.version(), Math::max) > change.version()) {
      return;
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
  }

  private boolean apply(DataCodec codec, Change change, Seen old)
      throws ReflectiveOperationException {
    Object target = codec.named(change.path());
    Map<Object, Object> slots = codec.decode(change.slots());
    Map<Object, Object> removed = codec.decode(change.removed());
    Map<Object, Object> now = codec.slots(target).orElseThrow();
    boolean whole = target instanceof Collection;
    int latest = version(target);
    // A field such as the time of the last call starts with another value in every pass.
    if (!change.raced()
        && change.version() == latest + 1
        && (whole || !change.parameter().equals(TOOLS))
        && checksum(now, (whole ? now : slots).keySet()) != change.check()) {
      return false;
    }
    versions(target).merge(Whole.OBJECT, change.version(), Math::max);
    if (!whole) {
      keepNewer(target, slots, change.version());
      keepNewer(target, removed, change.version());
    }
    if (target instanceof Map<?, ?> map) {
      map.keySet().removeAll(removed.keySet());
    }
    if (whole ? change.version() > latest : !slots.isEmpty()) {
      Slots.write(target, slots);
    }
    // A rival that runs again would make its part twice, and one that runs now may have lost it.
    change
        .rivals()
        .forEach(
            key ->
                pass.included()
                    .merge(
                        key,
                        change,
                        (first, next) -> first.parameter().equals(TOOLS) ? next : first));
    return (!pass.made().containsKey(target)
            || Collections.disjoint(pass.started(), change.rivals()))
        && (!change.raced() || rivals(old).stream().allMatch(other -> other.callKey == null));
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
