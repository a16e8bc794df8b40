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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Repeats the stored changes of a tool call in a replay, or fails the run. */
final class ChangeRestorer {
  private static final int BASE_WAIT_MILLIS = 5_000;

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
    changes.stream()
        .filter(change -> !change.path().isEmpty() && (change.isNew() || change.base() != 0))
        .forEach(this::findBase);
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
            restored =
                call.restarted(change).stream()
                    .noneMatch(other -> other.written.contains(change.parameter()));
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
    change
        .rivals()
        .forEach(
            key ->
                pass.included().merge(key, change, (first, next) -> next.isNew() ? next : first));
    if (oneIsRunning) {
      contested.add(change);
    }
  }

  /**
   * The call that put the parameter there has recorded it before this change, or records it later
   * with this change.
   */
  private void findBase(Change change) {
    String name = change.parameter();
    // The threads of concurrent calls can overtake each other after their outcomes.
    for (int i = 0; i < BASE_WAIT_MILLIS && setVersion(name) < change.base(); i++) {
      LockSupport.parkNanos(1_000_000);
    }
    synchronized (pass) {
      int version = setVersion(name);
      if (version == change.base() && version > 0) {
        call.before.compute(name, (same, atStart) -> parameters.asMap().get(name));
      } else if (change.isNew()) {
        call.before.remove(name);
        noteRivals(change, !call.restarted(change).isEmpty());
      }
    }
    if (change.isNew()
        ? setVersion(name) < change.base()
        : setVersion(name) == 0 && !call.before.containsKey(name)) {
      call.cannotRestore(change, USE_TURNS);
    }
  }

  private int setVersion(String name) {
    synchronized (pass) {
      return versions.getOrDefault(name, 0);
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
                                    List.of(),
                                    false)))));
  }

  private void set(DataCodec codec, Change change) throws ReflectiveOperationException {
    String name = change.parameter();
    noteRivals(change, !call.restarted(change).isEmpty());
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
    List<ParameterChanges> active =
        call.rivals(old).stream().filter(other -> change.raced() && other.callKey != null).toList();
    int contents = Slots.hash(now);
    boolean overwrites =
        !Objects.equals(pass.versions(target).get(PassChanges.Whole.RESTORED), contents)
            && active.stream().anyMatch(other -> other.graph.foundOtherThan(target, contents));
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
    noteRivals(change, !active.isEmpty());
    pass.versions(target)
        .put(PassChanges.Whole.RESTORED, Slots.hash(codec.slots(target).orElse(now)));
    return !overwrites
        && (!pass.made().containsKey(target)
            || Collections.disjoint(pass.started(), change.rivals()));
  }
}
