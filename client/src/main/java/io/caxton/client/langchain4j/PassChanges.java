package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import io.caxton.client.agent.Run;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the tool calls in one pass of a handler know about each other.
 *
 * @param started the idempotency keys of the calls that have run their tool
 * @param included the restored changes, by the keys of other calls that may have had a part in them
 * @param versions orders the values of each slot, because concurrent tools are replayed in any
 *     order
 * @param made the versions that calls in this pass gave each object, which a retried step replays
 * @param firstPaths where each object was first seen, by its parameter or the class of its tools
 * @param unopened the tools objects that were restored with a flag but without a client
 */
record PassChanges(
    Set<ParameterChanges> running,
    Set<String> started,
    Map<String, Change> included,
    Map<Object, Map<Object, Integer>> versions,
    Map<Object, Set<Integer>> made,
    Map<Object, Map<String, String>> firstPaths,
    Set<Object> unopened) {

  private static final Map<Run, PassChanges> PASSES = new MapMaker().weakKeys().makeMap();

  /** Keys among the versions of an object's slots. */
  enum Whole {
    /** Its latest version. */
    OBJECT,
    /** The hash of what a replay last left in it. */
    RESTORED
  }

  static PassChanges of(Run run) {
    return PASSES.computeIfAbsent(
        run,
        unseen ->
            new PassChanges(
                ConcurrentHashMap.newKeySet(),
                ConcurrentHashMap.newKeySet(),
                new ConcurrentHashMap<>(),
                new MapMaker().weakKeys().makeMap(),
                new MapMaker().weakKeys().makeMap(),
                new MapMaker().weakKeys().makeMap(),
                Collections.newSetFromMap(new MapMaker().weakKeys().makeMap())));
  }

  Map<Object, Integer> versions(Object value) {
    return versions.computeIfAbsent(value, unseen -> Collections.synchronizedMap(new HashMap<>()));
  }

  int version(Object value) {
    return versions.getOrDefault(value, Map.of()).getOrDefault(Whole.OBJECT, 0);
  }

  /** Gives the slots this version, and drops those that already have a later one. */
  void keepNewer(Object target, Map<Object, Object> slots, int version) {
    slots.keySet().removeIf(key -> versions(target).merge(key, version, Math::max) > version);
  }
}
