package io.caxton.client.langchain4j;

import com.google.common.base.Throwables;
import dev.langchain4j.invocation.InvocationParameters;
import io.caxton.client.agent.Run;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Replaces the map of an invocation's parameters once a replay has had to leave one out. It fails
 * the run if code looks for that parameter and does not rebuild it.
 */
final class LostParameters extends WatchedParameters {
  private static final long serialVersionUID = 1;

  /** The lost parameters that this thread's tool has looked for. */
  private static final ThreadLocal<Set<Object>> MISSED = new ThreadLocal<>();

  enum Kind {
    /** It may be absent, as for code that closes it if it was opened. */
    RESOURCE,
    REBUILDABLE,
    /** A new collection would lack the data of this one. */
    PARTLY_DATA
  }

  private record Loss(Run run, Kind kind, String problem) {
    RuntimeException reject() {
      return LostChanges.reject(run, problem);
    }
  }

  private final transient Map<Object, Loss> losses = new ConcurrentHashMap<>();

  private LostParameters(Map<String, Object> values) {
    super(values);
  }

  static void add(
      Run run, InvocationParameters parameters, String name, Kind kind, String problem) {
    if (LostChanges.allowed()) {
      // The handler's own value stays, such as a client that the tool has replaced.
      LostChanges.report(run, problem);
      return;
    }
    if (!(parameters.asMap() instanceof LostParameters)) {
      new LostParameters(parameters.asMap()).install(parameters);
    }
    System.getLogger(RecordedTools.class.getName()).log(System.Logger.Level.WARNING, problem);
    parameters.asMap().remove(name);
    ((LostParameters) parameters.asMap()).losses.put(name, new Loss(run, kind, problem));
  }

  /** Runs a tool. The model must not get a result or error that only a replay has. */
  static <T> T checking(InvocationParameters parameters, Supplier<T> tool) {
    Set<Object> enclosing = MISSED.get();
    Set<Object> missed = new HashSet<>();
    MISSED.set(missed);
    try {
      T result = tool.get();
      requireRebuilt(parameters, missed, false);
      return result;
    } catch (RuntimeException thrown) {
      requireRebuilt(
          parameters, missed, Throwables.getRootCause(thrown) instanceof NullPointerException);
      throw thrown;
    } finally {
      MISSED.set(enclosing);
    }
  }

  private static void requireRebuilt(
      InvocationParameters parameters, Set<Object> missed, boolean dereferenced) {
    if (parameters.asMap() instanceof LostParameters map) {
      for (Object name : missed) {
        Loss loss = map.loss(name);
        if (loss != null && (dereferenced || loss.kind() != Kind.RESOURCE)) {
          throw loss.reject();
        }
      }
    }
  }

  private Loss loss(Object name) {
    return super.get(name) == null ? losses.get(name) : null;
  }

  private void lookFor(Object name, boolean mayRebuild) {
    Loss loss = loss(name);
    if (loss != null
        && (loss.kind() == Kind.PARTLY_DATA || (loss.kind() == Kind.REBUILDABLE && !mayRebuild))) {
      throw loss.reject();
    }
  }

  // The superclass also calls this for containsKey and getOrDefault.
  @Override
  public Object get(Object name) {
    Set<Object> missed = MISSED.get();
    if (missed != null) {
      missed.add(name);
    }
    lookFor(name, missed != null);
    return super.get(name);
  }

  @Override
  public Object computeIfAbsent(String name, Function<? super String, ?> build) {
    lookFor(name, true);
    return super.computeIfAbsent(name, build);
  }

  @Override
  public Object remove(Object name) {
    losses.remove(name);
    return super.remove(name);
  }
}
