package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.ObjectGraph.TOOLS;
import static io.caxton.client.langchain4j.ParameterChanges.USE_DATA;
import static io.caxton.client.langchain4j.ParameterChanges.USE_TURNS;
import static io.caxton.client.langchain4j.Slots.checksum;
import static io.caxton.client.langchain4j.Slots.same;

import com.google.common.collect.Iterators;
import com.google.common.collect.Sets;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.langchain4j.LostParameters.Kind;
import io.caxton.client.langchain4j.ObjectGraph.Seen;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Compares what a tool call found with what it left. */
final class ChangeFinder {
  /** A large cache in a field must not make a result too large to store. */
  private static final int FIELD_CHARACTERS_MAX = 256 * 1024;

  private final ParameterChanges call;
  private final PassChanges pass;
  private final ObjectGraph graph;
  private final InvocationParameters parameters;
  private final Map<Object, Integer> versions;

  ChangeFinder(ParameterChanges call) {
    this.call = call;
    pass = call.pass;
    graph = call.graph;
    parameters = call.parameters;
    versions = pass.versions(parameters);
  }

  List<Change> find() {
    List<Change> changes;
    synchronized (pass) {
      changes = compare().stream().map(change -> change.withMoves(graph.moves(change))).toList();
    }
    for (Change change : changes) {
      if (change.path().isEmpty()
          ? change.loss() != null && change.loss() != Kind.RESOURCE
          : change.slots().isEmpty()) {
        call.warn(change, USE_DATA);
      } else if (!change.rivals().isEmpty()) {
        call.warn(change, USE_TURNS);
      }
    }
    return changes;
  }

  private List<Change> compare() {
    DataCodec codec = graph.codec();
    List<Change> changes = new ArrayList<>();
    List<Seen> own = graph.noteUnshared();
    for (Seen old : own) {
      if (!old.parameter().equals(TOOLS)) {
        inPlace(codec, old, Integer.MAX_VALUE).ifPresent(changes::add);
      }
    }
    Map<Object, Object> now = new TreeMap<>(parameters.asMap());
    Map<Object, Object> set = differing(call.before, now);
    set.putAll(absent(call.before, now));
    set.forEach(
        (name, value) -> {
          // This call may have changed an object that another one put there.
          if ((PlainValues.isSingle(value) || !call.receives) && call.leavesToOthers(name)) {
            return;
          }
          String slots = value == null ? "" : codec.encode(Map.of(name, value)).orElse("");
          Kind loss = value != null && slots.isEmpty() ? loss(value) : null;
          List<String> rivals =
              loss != null
                  ? List.of()
                  : call.otherWriters(name).stream()
                      .filter(other -> !call.encloses(other))
                      .map(other -> other.callKey)
                      .toList();
          changes.add(
              Change.of(
                  name,
                  versions.merge(name, 1, Integer::sum),
                  slots,
                  loss,
                  rivals,
                  !PlainValues.isSingle(value)));
        });
    graph.naming(codec, TOOLS);
    int room = FIELD_CHARACTERS_MAX;
    Set<String> lostSites = new HashSet<>();
    for (Seen old : own) {
      // One lost change is enough to fail a replay, unless its site turns out to be shared.
      if (old.parameter().equals(TOOLS) && !lostSites.contains(old.site())) {
        Optional<Change> change = inPlace(codec, old, room);
        change.ifPresent(changes::add);
        change
            .filter(found -> found.slots().isEmpty())
            .ifPresent(lost -> lostSites.add(old.site()));
        room -= change.map(found -> found.toString().length()).orElse(0);
      }
    }
    return changes;
  }

  private Optional<Change> inPlace(DataCodec codec, Seen old, int room) {
    Optional<Map<Object, Object>> readable = codec.slots(old.object());
    if (readable.isEmpty() && old.slots().containsKey("")) {
      return DataCodec.digest(old.object())
          .filter(digest -> !digest.equals(old.slots()))
          .map(
              digest ->
                  new Change(
                      old.parameter(),
                      old.path(),
                      0,
                      0,
                      "",
                      "",
                      null,
                      false,
                      List.of(),
                      0,
                      0,
                      false));
    }
    Map<Object, Object> now = readable.orElse(old.slots());
    Map<Object, Object> slots = differing(old.slots(), now);
    Map<Object, Object> removed = absent(old.slots(), now);
    if (old.object() instanceof LinkedHashMap) {
      addReordered(old.slots(), now, slots, removed);
    }
    boolean whole = old.object() instanceof Collection;
    boolean field = old.parameter().equals(TOOLS);
    // A concurrent call may have recorded a value that this one has set back.
    boolean overtaken = pass.version(old.object()) > old.version();
    if (overtaken) {
      pass.versions(old.object())
          .forEach(
              (key, version) -> {
                if (version > old.version() && !(key instanceof PassChanges.Whole)) {
                  (now.containsKey(key) ? slots : removed).put(key, now.get(key));
                }
              });
    }
    // A client that was created on demand will be created again.
    boolean opened =
        !whole
            && slots
                .entrySet()
                .removeIf(
                    slot ->
                        old.slots().get(slot.getKey()) == null
                            && !graph.contains(slot.getValue())
                            && (slot.getValue() instanceof AutoCloseable
                                || (field
                                    && !(old.object() instanceof Map)
                                    && codec.isClient(slot.getValue()))));
    if (slots.isEmpty() && removed.isEmpty() && !overtaken) {
      return Optional.empty();
    }
    // A change is attributed to the tools that receive the parameters, if there are any.
    List<ParameterChanges> rivals = call.rivals(old);
    if (!field && !call.receives && rivals.stream().anyMatch(other -> other.receives)) {
      return Optional.empty();
    }
    int version = pass.versions(old.object()).merge(PassChanges.Whole.OBJECT, 1, Integer::sum);
    pass.made().computeIfAbsent(old.object(), unseen -> ConcurrentHashMap.newKeySet()).add(version);
    if (!whole) {
      pass.keepNewer(old.object(), slots, version);
      pass.keepNewer(old.object(), removed, version);
    }
    // Members that cannot be told apart may change places in a set that keeps all of them.
    Set<Object> kept = Sets.newIdentityHashSet();
    if (old.object() instanceof Set<?> members) {
      List<Object> alike = old.slots().values().stream().filter(graph::isAmbiguous).toList();
      if (members.containsAll(alike)) {
        kept.addAll(alike);
      }
    }
    String values = codec.encode(whole ? now : slots, room, kept).orElse("");
    String keys = codec.encode(removed, room - values.length(), Set.of()).orElse("");
    boolean isHeld =
        !field && same(call.before.get(old.parameter()), parameters.asMap().get(old.parameter()));
    boolean isNew =
        isHeld
            && rivals.stream()
                .anyMatch(
                    other ->
                        !same(other.before.get(old.parameter()), call.before.get(old.parameter())));
    boolean stored = !keys.isEmpty() && !graph.isAmbiguous(old.object());
    return Optional.of(
        new Change(
            old.parameter(),
            old.path(),
            version,
            checksum(old.slots(), (whole ? old.slots() : slots).keySet()),
            stored ? values : "",
            stored ? keys : "",
            field && opened && slots.containsValue(true) ? Kind.RESOURCE : null,
            overtaken || !rivals.isEmpty(),
            rivals.stream().map(other -> other.callKey).filter(Objects::nonNull).toList(),
            0,
            isHeld ? versions.getOrDefault(old.parameter(), 0) : 0,
            isNew));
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
                        part ->
                            graph.codec().encode(Collections.singletonMap(0, part)).isPresent()));
    return data ? Kind.PARTLY_DATA : Kind.REBUILDABLE;
  }

  /** A replay removes the keys that lost their place and puts them again, in order. */
  private static void addReordered(
      Map<Object, Object> old,
      Map<Object, Object> now,
      Map<Object, Object> slots,
      Map<Object, Object> removed) {
    Iterator<Object> order = old.keySet().iterator();
    now.forEach(
        (key, value) -> {
          if (!Iterators.contains(order, key)) {
            slots.remove(key);
            slots.put(key, value);
            if (old.containsKey(key)) {
              removed.put(key, null);
            }
          }
        });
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
}
