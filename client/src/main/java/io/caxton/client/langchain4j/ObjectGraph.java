package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.Slots.checksum;
import static io.caxton.client.langchain4j.Slots.same;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.caxton.client.agent.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The objects that a tool call can reach when it begins, by paths that are equal in every pass. */
final class ObjectGraph {
  /** The name and path of the tools object. A parameter's path begins with a slash. */
  static final String TOOLS = "<this>";

  /** Longer paths end in a hash, so that a long chain does not need quadratic space. */
  private static final int PATH_CHARACTERS_MAX = 400;

  /** Finds the part of a path that names a set's member or a map's key, which is not a position. */
  private static final Pattern MEMBER = Pattern.compile("#[0-9]");

  /** Bounds the work of telling two members of a set apart. */
  private static final int COMPARED_OBJECTS_MAX = 200;

  /** An object as the call found it. The holder is null for a parameter or the tools object. */
  record Seen(
      Seen holder,
      String parameter,
      String path,
      String site,
      Object object,
      int version,
      Map<Object, Object> slots) {}

  private final Run run;
  private final String toolClass;
  private final DataCodec reader;
  private final PassChanges pass;
  private final List<Seen> seen = new ArrayList<>();
  private final Map<String, Object> existing = new LinkedHashMap<>();
  private final IdentityHashMap<Object, String> paths = new IdentityHashMap<>();

  /** Objects whose paths depend on hash order, so that another pass may confuse them. */
  private final Set<Object> ambiguous = Sets.newIdentityHashSet();

  /** The first path of each object that has moved during the pass. */
  private final IdentityHashMap<Object, String> moved = new IdentityHashMap<>();

  private boolean replaying;

  ObjectGraph(Run run, String toolClass) {
    this.run = run;
    this.toolClass = toolClass;
    reader = new DataCodec(toolClass);
    pass = PassChanges.of(run);
  }

  synchronized void read(Map<Object, Object> parameters, Object tools, boolean replaying) {
    this.replaying = replaying;
    release(false);
    parameters.forEach(
        (name, value) ->
            add(null, (String) name, "/" + segment(name), toolClass + '/' + name, value));
    expand(0);
    int next = seen.size();
    add(null, TOOLS, TOOLS, toolClass, tools);
    expand(next);
  }

  /** Follows fields, indexes and plain keys first, because they name an object exactly. */
  private void expand(int first) {
    int next = first;
    for (int hashed = first; hashed < seen.size(); hashed++) {
      while (next < seen.size()) {
        addSlots(seen.get(next++));
      }
      addMembers(seen.get(hashed));
    }
  }

  private void addSlots(Seen holder) {
    if (holder.object() instanceof Set) {
      return;
    }
    Map<String, Object> keys = new TreeMap<>();
    holder
        .slots()
        .forEach(
            (key, part) -> {
              if (PlainValues.isSingle(key) && !PlainValues.isSingle(part)) {
                keys.put(segment(key), key);
              }
            });
    keys.forEach(
        (name, key) -> {
          boolean field = key instanceof String && !(holder.object() instanceof Map);
          add(
              holder,
              holder.parameter(),
              holder.path() + '/' + name,
              field ? holder.site() + '.' + key : holder.site(),
              holder.slots().get(key));
        });
  }

  /** Names a set's members and a map's keys by their contents, because hash order varies. */
  private void addMembers(Seen holder) {
    boolean set = holder.object() instanceof Set;
    Map<Integer, List<Object>> alike = new HashMap<>();
    for (Object member : set ? holder.slots().values() : holder.slots().keySet()) {
      if (!PlainValues.isSingle(member)) {
        int look = reader.slots(member).map(own -> checksum(own, own.keySet())).orElse(0);
        alike.computeIfAbsent(look, unseen -> new ArrayList<>()).add(member);
      }
    }
    Map<String, List<Object>> named = new TreeMap<>();
    alike.forEach(
        (look, members) -> {
          for (Object member : members) {
            String name =
                look + (members.size() == 1 ? "" : "-" + fingerprint(member, COMPARED_OBJECTS_MAX));
            named.computeIfAbsent(name, unseen -> new ArrayList<>()).add(member);
          }
        });
    boolean ordered =
        holder.object() instanceof SequencedSet || holder.object() instanceof SequencedMap;
    named.forEach(
        (name, members) -> {
          int first = seen.size();
          for (int i = 0; i < members.size(); i++) {
            String path = holder.path() + '/' + name + '#' + i;
            add(holder, holder.parameter(), path, holder.site(), members.get(i));
            if (!set) {
              add(
                  holder,
                  holder.parameter(),
                  path + "#value",
                  holder.site(),
                  holder.slots().get(members.get(i)));
            }
          }
          if (members.size() > 1 && !ordered) {
            seen.subList(first, seen.size()).forEach(part -> ambiguous.add(part.object()));
          }
        });
  }

  private String fingerprint(Object value, int room) {
    if (PlainValues.isSingle(value)) {
      return segment(value);
    }
    if (paths.containsKey(value) && !ambiguous.contains(value)) {
      return hash(paths.get(value));
    }
    Map<Object, Object> slots = room > 0 ? reader.slots(value).orElse(Map.of()) : Map.of();
    int share = (room - 1) / Math.max(1, slots.size());
    return hash(
        slots.entrySet().stream()
            .map(
                slot ->
                    (value instanceof Set ? "" : fingerprint(slot.getKey(), share / 2))
                        + '='
                        + fingerprint(slot.getValue(), share))
            .sorted()
            .toList()
            .toString());
  }

  private void add(Seen holder, String parameter, String fullPath, String from, Object value) {
    if (PlainValues.isSingle(value)) {
      return;
    }
    String path = bounded(fullPath);
    existing.put(path, value);
    // A singleton can hold the whole application. Only a recorded change can refer to its parts.
    if (paths.putIfAbsent(value, path) != null
        || (Lifetimes.isShared(run, value) && parameter.equals(TOOLS) && !replaying)) {
      return;
    }
    if (holder != null && ambiguous.contains(holder.object())) {
      ambiguous.add(value);
    }
    String firstPath =
        pass.firstPaths()
            .computeIfAbsent(value, unseen -> new ConcurrentHashMap<>())
            .computeIfAbsent(parameter.equals(TOOLS) ? toolClass : parameter, unseen -> path);
    if (!firstPath.equals(path) && !MEMBER.matcher(firstPath + path).find()) {
      moved.put(value, firstPath);
    }
    int version = pass.version(value);
    String site = bounded(from + ':' + value.getClass().getName());
    reader
        .slots(value)
        .or(() -> DataCodec.digest(value))
        .ifPresent(
            slots -> seen.add(new Seen(holder, parameter, path, site, value, version, slots)));
  }

  /** Keys such as 1, "1" and "1/next" must not lead to the same path. */
  @SuppressWarnings("JavaUtilDate") // The key is the user's.
  private static String segment(Object key) {
    String text =
        (key instanceof Enum<?> constant
                ? constant.name()
                : key instanceof Date date ? "" + date.getTime() : "" + key)
            .replace("%", "%25")
            .replace("/", "%2F")
            .replace("#", "%23");
    return key instanceof String
        ? text
        : text + '#' + (key == null ? "" : key.getClass().getSimpleName());
  }

  private static String bounded(String path) {
    return path.length() > PATH_CHARACTERS_MAX
        ? path.substring(0, path.lastIndexOf('/', PATH_CHARACTERS_MAX / 2) + 1) + '#' + hash(path)
        : path;
  }

  private static String hash(String text) {
    return Hashing.murmur3_128().hashUnencodedChars(text).toString();
  }

  boolean isShared(Seen part) {
    for (Seen link = part; link != null; link = link.holder()) {
      if (Lifetimes.isShared(run, link.object())) {
        return true;
      }
    }
    return false;
  }

  List<Seen> noteUnshared() {
    Set<Seen> own = Sets.newIdentityHashSet();
    for (Seen part : seen) {
      if ((part.holder() == null || own.contains(part.holder()))
          && !Lifetimes.isShared(run, part.object())) {
        own.add(part);
        Lifetimes.noteUnshared(run, part.site());
      }
    }
    return seen.stream().filter(own::contains).toList();
  }

  /** The object at the path, or else its nearest holder: a new process's singleton may lack it. */
  Optional<Seen> nearest(String path) {
    Object target = existing.get(path);
    return seen.stream()
        .filter(part -> same(part.object(), target))
        .findFirst()
        .or(
            () ->
                seen.stream()
                    .filter(part -> path.startsWith(part.path() + '/'))
                    .max(Comparator.comparingInt(part -> part.path().length())));
  }

  int moves(Change change) {
    if (moved.isEmpty()) {
      return 0;
    }
    return Stream.concat(Stream.of(change.path()), DataCodec.namedPaths(change.slots()))
        .filter(path -> moved.containsKey(existing.get(path)))
        .mapToInt(path -> hash(path + ' ' + moved.get(existing.get(path))).hashCode())
        .sum();
  }

  boolean isAmbiguous(Object value) {
    return ambiguous.contains(value);
  }

  synchronized boolean foundOtherThan(Object value, int hash) {
    return seen.stream()
        .anyMatch(part -> same(part.object(), value) && Slots.hash(part.slots()) != hash);
  }

  synchronized boolean contains(Object value) {
    return paths.containsKey(value);
  }

  /**
   * Knows the parameters' objects. It also copies those of the tools object, which may be shared.
   */
  DataCodec codec() {
    return naming(new DataCodec(toolClass, paths::get, ambiguous::contains), "/");
  }

  DataCodec naming(DataCodec codec, String prefix) {
    existing.forEach(
        (path, value) -> {
          if (path.startsWith(prefix)) {
            codec.name(value, path);
          }
        });
    return codec;
  }

  synchronized void release(boolean keepObjects) {
    seen.clear();
    existing.clear();
    ambiguous.clear();
    moved.clear();
    if (!keepObjects) {
      paths.clear();
    }
  }
}
