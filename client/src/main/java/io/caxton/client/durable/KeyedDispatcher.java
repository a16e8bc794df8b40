package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.effect.LiveRun;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Handles the queue of one keyed agent: it selects the method, loads the state and attaches the new
 * state to the completion.
 */
final class KeyedDispatcher implements TaskHandler {
  private final CaxtonClient client;
  private final DocumentReader reader;
  private final Map<String, TaskHandler> methods = new ConcurrentHashMap<>();

  KeyedDispatcher(CaxtonClient client) {
    this.client = client;
    reader = new DocumentReader(client.documents());
  }

  <S, I, O> void add(KeyedMethod<S, I, O> method, KeyedHandler<S, I, O> handler) {
    Objects.requireNonNull(handler, "handler");
    TaskHandler typed =
        method.workflow().taskHandler((run, input) -> call(method, handler, run, input));
    if (methods.putIfAbsent(method.name(), typed) != null) {
      throw new IllegalArgumentException(
          "this worker already has a handler for method '%s' of '%s'"
              .formatted(method.name(), method.agent().name()));
    }
  }

  @Override
  public ByteString handle(TaskContext task) throws Exception {
    String name = AgentKey.label(task, KeyedMethod.LABEL).orElse("");
    TaskHandler method = methods.get(name);
    if (method == null) {
      throw new FinalFailure(
          "keyed agent '%s' has no method '%s' in this worker. The task's label 'method' must be one of %s"
              .formatted(task.queue(), name, new TreeSet<>(methods.keySet())));
    }
    return method.handle(task);
  }

  private <S, I, O> O call(
      KeyedMethod<S, I, O> method, KeyedHandler<S, I, O> handler, DurableRun run, I input)
      throws Exception {
    TaskContext task = run.task();
    String key = AgentKey.of(task).text();
    if (task.orderingKey().isEmpty()) {
      // A cleanup cannot have an ordering key, and a script need not compute one.
      return run.call("forward", method.forKey(key), input);
    }
    KeyedAgent<S> agent = method.agent();
    KeyedState<S> state =
        new KeyedState<>(agent, key, reader.read(agent.documentKey(key)), (LiveRun) run.untyped());
    ((LiveRun) run.untyped())
        .guardState(
            () -> agent.snapshot(state.get()),
            "the state was changed inside '%s', which a replay skips. Return the value from the"
                + " step or effect, and change the state after it");
    O result = HeldKeys.during(client, task, () -> handler.handle(run, state, input));
    task.writeOnCompletion(state.toWrite());
    return result;
  }
}
