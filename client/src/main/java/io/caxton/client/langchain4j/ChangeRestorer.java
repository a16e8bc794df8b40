package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.ObjectGraph.TOOLS;
import static io.caxton.client.langchain4j.ParameterChanges.USE_DATA;
import static io.caxton.client.langchain4j.ParameterChanges.USE_TURNS;
import static io.caxton.client.langchain4j.Slots.checksum;

import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.langchain4j.LostParameters.Kind;
import io.caxton.client.langchain4j.ObjectGraph.Seen;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;

/** Repeats the stored changes of a tool call in a replay, or fails the run. */
final class ChangeRestorer {
  private final ParameterChanges call;
  private final PassChanges pass;
  private final ObjectGraph graph;
  private final InvocationParameters parameters;
  private final Map<Object, Integer> versions;
  private final List<Change> contested = new ArrayList<>();

  ChangeRestorer(ParameterChanges call) {
    this.call = call;
    pass = call.pass;
    graph = call.graph;
    parameters = call.parameters;
    versions = pass.versions(parameters);
  }

  void repeat(List<Change> changes) {
    if (changes.isEmpty()) {
      return;
    }
    if (changes.stream().anyMatch(change -> !change.path().isEmpty())) {
      graph.read(call.before, call.tools, true);
    }
    graph.noteUnshared();
    DataCodec codec = graph.naming(graph.codec(), TOOLS);
    for (Change change : changes) {
      Optional<Seen> own =
          change.path().isEmpty() ? Optional.empty() : graph.nearest(change.path());
      // A lost parameter is checked when it is read.
      boolean skipped =
          !change.path().isEmpty()
              && own.map(
                      part ->
                          graph.isShared(part)
                              || isNowTransient(part, change.path())
                              || pass.made()
                                  .getOrDefault(part.object(), Set.of())
                                  .contains(change.version()))
                  .orElse(!call.before.containsKey(change.parameter()));
      if (!skipped) {
        own.ifPresent(part -> Lifetimes.requireOwn(call.run, part.site()));
        // Concurrent tools are replayed in any order, so a path may lead to another object now.
        if (graph.moves(change) != change.moves()) {
          call.cannotRestore(change, USE_TURNS);
          skipped = true;
        } else if (own.isPresent() && change.loss() != null && LostChanges.allowed()) {
          // A restored flag would keep the next tool from creating the missing client.
          call.cannotRestore(change, USE_DATA);
          skipped = true;
        }
      }
      // A parameter may have gained a part of the tools object.
      for (String path : DataCodec.copiedPaths(change.slots())) {
        graph
            .nearest(path)
            .filter(part -> !graph.isShared(part))
            .ifPresent(
                part -> {
                  Lifetimes.requireOwn(call.run, part.site());
                  codec.preferOriginal(path);
                });
      }
      boolean restored = false;
      String remedy = change.slots().isEmpty() ? USE_DATA : USE_TURNS;
      try {
        synchronized (pass) {
          if (skipped) {
            // Later changes may refer to the objects in this one.
            codec.decode(change.slots());
          } else if (change.path().isEmpty()) {
            set(codec, change);
            restored = true;
          } else {
            restored = !change.slots().isEmpty() && apply(codec, change, own.orElseThrow());
          }
        }
      } catch (ReflectiveOperationException | RuntimeException changed) {
        remedy = "Keep its classes and structure as they were when the tool ran (" + changed + ")";
      }
      if (!skipped && !restored) {
        call.cannotRestore(change, remedy);
      }
    }
    synchronized (pass) {
      codec.rehash();
    }
    contested.forEach(call::cannotRepeat);
  }

  /**
   * Whether the path leads through a field that was declared transient after the change was stored.
   */
  private static boolean isNowTransient(Seen holder, String path) {
    return path.startsWith(holder.path() + '/')
        && Slots.isTransient(
            holder.object(), path.substring(holder.path().length() + 1).split("/", -1)[0]);
  }

  /** A rival that runs again would make its part twice, and one that runs now may lose it. */
  private void noteRivals(Change change, boolean oneIsRunning) {
    change.rivals().forEach(key -> pass.included().putIfAbsent(key, change));
    if (oneIsRunning) {
      contested.add(change);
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
                                Change.of(
                                    name,
                                    versions.getOrDefault(name, 0),
                                    "",
                                    Kind.RESOURCE,
                                    List.of())))));
  }

  private void set(DataCodec codec, Change change) throws ReflectiveOperationException {
    String name = change.parameter();
    noteRivals(
        change,
        pass.running().stream()
            .anyMatch(other -> other.callKey != null && change.rivals().contains(other.callKey)));
    if (versions.merge(name, change.version(), Math::max) > change.version()) {
      return;
    }
    if (change.loss() != null) {
      LostParameters.add(call.run, parameters, name, change.loss(), call.problem(change, USE_DATA));
    } else if (change.slots().isEmpty()) {
      parameters.asMap().remove(name);
    } else {
      try {
        Slots.write(parameters.asMap(), codec.decode(change.slots()));
      } catch (NoSuchElementException holdsLostObject) {
        LostParameters.add(
            call.run, parameters, name, Kind.REBUILDABLE, call.problem(change, USE_DATA));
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
    int latest = pass.version(target);
    boolean fewerFields = slots.keySet().removeIf(field -> Slots.isTransient(target, field));
    boolean isObsolete = !whole && slots.isEmpty() && removed.isEmpty();
    // A field such as the time of the last call starts with another value in every pass.
    if (!change.raced()
        && !fewerFields
        && change.version() == latest + 1
        && (whole || !change.parameter().equals(TOOLS))
        && checksum(now, (whole ? now : slots).keySet()) != change.check()) {
      return false;
    }
    pass.versions(target).merge(PassChanges.Whole.OBJECT, change.version(), Math::max);
    if (!whole) {
      pass.keepNewer(target, slots, change.version());
      pass.keepNewer(target, removed, change.version());
    }
    if (target instanceof Map<?, ?> map) {
      map.keySet().removeAll(removed.keySet());
    }
    if (whole ? change.version() > latest : !slots.isEmpty()) {
      // Rehashing a raced set afterwards could undo a later change.
      if (change.raced()) {
        Slots.write(target, slots);
      } else {
        codec.write(target, slots);
      }
    }
    if (change.loss() != null) {
      pass.unopened().add(call.tools);
    }
    if (isObsolete) {
      return true;
    }
    noteRivals(
        change,
        change.raced() && call.rivals(old).stream().anyMatch(other -> other.callKey != null));
    return !pass.made().containsKey(target)
        || Collections.disjoint(pass.started(), change.rivals());
  }
}
