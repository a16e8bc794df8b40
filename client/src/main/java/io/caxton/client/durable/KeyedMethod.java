package io.caxton.client.durable;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.NewTask;
import java.util.function.UnaryOperator;

/** One method of a {@link KeyedAgent}, shared by its callers and its {@link Worker}. Immutable. */
public final class KeyedMethod<S, I, O> {
  static final String LABEL = "method";

  private final KeyedAgent<S> agent;
  private final String name;
  private final Workflow<I, O> workflow;

  KeyedMethod(KeyedAgent<S> agent, String name, Workflow<I, O> workflow) {
    this.agent = agent;
    this.name = name;
    this.workflow = workflow;
  }

  public KeyedAgent<S> agent() {
    return agent;
  }

  public String name() {
    return name;
  }

  /**
   * Returns a copy whose calls have options, as in {@code with(call ->
   * call.attemptTimeout(limit))}.
   */
  public KeyedMethod<S, I, O> with(UnaryOperator<Workflow<I, O>> options) {
    return new KeyedMethod<>(agent, name, options.apply(workflow));
  }

  /** Returns this method of one instance, to submit or to pass to {@link DurableRun#call}. */
  public Workflow<I, O> forKey(String key) {
    return new AgentKey(key).address(workflow);
  }

  /**
   * Submits a call and waits as {@link RunHandle#result()} does. In a handler, use {@link
   * DurableRun#call}, which a replay does not repeat.
   */
  public O call(CaxtonClient client, String key, I input) {
    NewTask.Builder task = forKey(key).task(input, client.references());
    HeldKeys.ofThisThread(client).passTo(task);
    return workflow
        .handle(client, CaxtonException.join(client.tasks().submit(task.build())).getTaskId())
        .result();
  }

  Workflow<I, O> workflow() {
    return workflow;
  }
}
