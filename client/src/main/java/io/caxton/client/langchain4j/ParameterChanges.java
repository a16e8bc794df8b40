package io.caxton.client.langchain4j;

import static io.caxton.client.langchain4j.ObjectGraph.TOOLS;

import com.google.common.base.Throwables;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.ObjectGraph.Seen;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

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
      "A concurrent tool may have been interrupted. For new runs, run the tools that change it one"
          + " at a time and start it with the same contents in every attempt, or let each tool put"
          + " its own parameter";

  private static final String USE_FIELD_DATA =
      "Keep only data in them, change at most 256 KiB in a call, and keep objects with equal"
          + " contents in a list instead of a hash set";

  final Run run;
  final InvocationParameters parameters;
  final Map<Object, Object> before = new TreeMap<>();
  final Object tools;
  final PassChanges pass;
  final ObjectGraph graph;
  final boolean receives;
  volatile String callKey;

  private final String tool;
  private final String toolClass;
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
    callKey = RecordedTools.idempotencyKey();
    pass.started().add(callKey);
    Optional.ofNullable(pass.included().get(callKey))
        .ifPresent(change -> cannotRestore(change, USE_TURNS));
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
    }
  }

  /** The run keeps this object until the handler ends. */
  void release() {
    pass.running().remove(this);
    graph.release(!overlapping.isEmpty());
  }

  List<ParameterChanges> rivals(Seen old) {
    return overlapping.stream()
        .filter(other -> other.receives || !receives || old.parameter().equals(TOOLS))
        .filter(other -> other.graph.contains(old.object()))
        .toList();
  }

  void cannotRestore(Change change, String remedy) {
    LostChanges.report(run, problem(change, remedy));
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
