package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.ObjectGraph.TOOLS;

import com.google.common.base.Throwables;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.langchain4j.ObjectGraph.Seen;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Follows one tool call's use of its invocation parameters and tools object, and reports losses.
 */
final class ParameterChanges {
  static final String USE_DATA =
      "Keep only data in it (values, collections, records and your own classes of these), or return"
          + " the value from the tool. Give a client its own parameter, and read it with"
          + " asMap().computeIfAbsent. Keep objects with equal contents in a list instead of a hash"
          + " set";
  static final String USE_TURNS =
      "For new runs, run the tools that change it one"
          + " at a time and start it with the same contents in every attempt, or let each tool put"
          + " its own parameter";

  private static final String USE_FIELD_DATA =
      "Keep only data in them, change at most 256 KiB in a call, and keep objects with equal"
          + " contents in a list instead of a hash set";

  /** The call whose tool this thread runs. */
  private static final ThreadLocal<ParameterChanges> CURRENT = new ThreadLocal<>();

  final Run run;
  final InvocationParameters parameters;
  final Map<Object, Object> before = new ConcurrentSkipListMap<>();
  final Object tools;
  final PassChanges pass;
  final ObjectGraph graph;
  final boolean receives;
  volatile String callKey;

  /** The scope in which the call was made, and that of its running tool. */
  private volatile Object scope;

  private volatile Object body;

  private final String tool;
  private final String toolClass;
  private final ParameterChanges enclosing = CURRENT.get();
  final Set<Object> written = ConcurrentHashMap.newKeySet();
  private final long beganNanos = System.nanoTime();
  private final Thread caller = Thread.currentThread();
  private final Set<ParameterChanges> overlapping = ConcurrentHashMap.newKeySet();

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
    pass = PassChanges.of(run);
    graph = new ObjectGraph(run, toolClass);
  }

  /** Must be followed by {@link #release}, even if it throws. */
  void begin() {
    WatchedParameters.watch(parameters);
    scope = currentScope();
    pass.running().add(this);
    for (ParameterChanges other : pass.running()) {
      if (!other.caller.equals(caller)) {
        overlapping.add(other);
        other.overlapping.add(this);
      }
    }
    before.putAll(parameters.asMap());
    graph.read(before, tools, false);
  }

  <T> T watching(Supplier<T> work) {
    body = currentScope();
    callKey = RecordedTools.idempotencyKey();
    pass.started().add(callKey);
    Optional.ofNullable(pass.included().get(callKey)).ifPresent(this::cannotRepeat);
    ParameterChanges outer = CURRENT.get();
    CURRENT.set(this);
    try {
      return LostParameters.checking(parameters, work);
    } catch (RuntimeException thrown) {
      if (pass.unopened().contains(tools)
          && Throwables.getRootCause(thrown) instanceof NullPointerException) {
        throw LostChanges.reject(
            run,
            "tool '%s' threw %s after a replay restored a flag in %s without the client that was created with it. Declare that flag transient, or test the client for null"
                .formatted(tool, Throwables.getRootCause(thrown), toolClass));
      }
      throw thrown;
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns false if this thread runs no tool. */
  static boolean noteWrite(Object name) {
    for (ParameterChanges call = CURRENT.get(); call != null; call = call.enclosing) {
      call.written.add(name);
    }
    return CURRENT.get() != null;
  }

  /** The concurrent calls that may have written this parameter. */
  List<ParameterChanges> otherWriters(Object name) {
    boolean known = hasKnownWriters(name);
    return others()
        .filter(other -> other.callKey != null && Slots.same(other.parameters, parameters))
        .filter(other -> other.written.contains(name) || (!known && other.receives))
        .toList();
  }

  /** The calls of this pass that may have had a part in a recorded change, and have run again. */
  List<ParameterChanges> restarted(Change change) {
    return others()
        .filter(other -> other.callKey != null && change.rivals().contains(other.callKey))
        .toList();
  }

  /** Whether only other calls wrote this parameter. They record it, or write it again. */
  boolean leavesToOthers(Object name) {
    return !written.contains(name)
        && hasKnownWriters(name)
        && otherWriters(name).stream().noneMatch(this::encloses);
  }

  private boolean hasKnownWriters(Object name) {
    return parameters.asMap() instanceof WatchedParameters map
        && map.isWrittenOnlyByTools(
            name, others().mapToLong(other -> other.beganNanos).reduce(beganNanos, Math::min))
        && (written.contains(name) || others().anyMatch(other -> other.written.contains(name)));
  }

  /** A tool waits for the tools of its sub-agent, even if those have their own threads. */
  private Stream<ParameterChanges> others() {
    return overlapping.stream().filter(other -> !other.encloses(this));
  }

  boolean encloses(ParameterChanges other) {
    return run instanceof LiveRun live && live.encloses(body, other.scope);
  }

  private Object currentScope() {
    return run instanceof LiveRun live ? live.scopeIdentity() : run;
  }

  /** The run keeps this object until the handler ends. */
  void release() {
    pass.running().remove(this);
    graph.release(!overlapping.isEmpty());
  }

  List<ParameterChanges> rivals(Seen old) {
    return others()
        .filter(other -> other.receives || !receives || old.parameter().equals(TOOLS))
        // A call that began before a parameter was put there records all of it.
        .filter(
            other ->
                other.graph.contains(old.object())
                    || (Slots.same(other.parameters, parameters)
                        && !Slots.same(
                            other.before.get(old.parameter()), before.get(old.parameter()))))
        .toList();
  }

  void cannotRestore(Change change, String remedy) {
    LostChanges.report(run, problem(change, remedy));
  }

  /** For a recorded change in which an unfinished call may have had a part. */
  void cannotRepeat(Change change) {
    if (change.isNew()) {
      // Which object the parameter holds now depends on the order of the calls.
      cannotRestore(change, USE_TURNS);
      return;
    }
    LostChanges.reportRepeat(
        run,
        "an unfinished tool must run again, but it ran together with one that recorded a change to %s, so that change may be made twice. For new runs, run the tools that use it one at a time, or let each put its own parameter"
            .formatted(
                change.parameter().equals(TOOLS)
                    ? "the fields of " + toolClass + " (" + change.path() + ")"
                    : "the invocation parameter '" + change.parameter() + "'"));
  }

  void warn(Change change, String remedy) {
    if (LostChanges.allowed()) {
      return;
    }
    RecordedTools.warnOnce(
        List.of(toolClass, tool, change.parameter().equals(TOOLS), remedy.equals(USE_TURNS)),
        "a replay may fail because " + problem(change, remedy));
  }

  String problem(Change change, String remedy) {
    if (change.parameter().equals(TOOLS)) {
      return "tool '%s' changed the fields of %s (%s), which cannot be restored in a replay. %s. If no result depends on a field, declare it transient. The tool's result is kept"
          .formatted(
              tool, toolClass, change.path(), remedy.equals(USE_DATA) ? USE_FIELD_DATA : remedy);
    }
    return "tool '%s' changed the invocation parameter '%s', which cannot be restored in a replay. %s. The tool's result is kept"
        .formatted(tool, change.parameter(), remedy);
  }
}
