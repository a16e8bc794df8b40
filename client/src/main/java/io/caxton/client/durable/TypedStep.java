package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.agent.state.Step;
import io.caxton.client.codec.Codec;
import io.caxton.client.store.References;
import io.caxton.v1.Message;
import io.caxton.v1.NewMessage;
import io.caxton.v1.Performative;
import java.lang.reflect.Type;

/**
 * Collects what a handler of a {@link TypedState} does. Everything is committed atomically when the
 * handler returns.
 */
public abstract sealed class TypedStep<E> {
  private final Step step;
  private final Codec codec;
  private final Type eventType;
  private final References references;

  private TypedStep(Step step, Codec codec, Type eventType, References references) {
    this.references = references;
    this.step = step;
    this.codec = codec;
    this.eventType = eventType;
  }

  /** Appends an event, which is applied to the state after the commit. */
  public final void event(E event) {
    ByteString body = Payloads.encode(codec, event, eventType, references, "the event");
    // A committed event that cannot be read back would stop every recovery.
    Payloads.decodeInput(codec, body, eventType, false, "the event");
    step.event(body);
  }

  /** Sends an INFORM message in an open conversation. */
  public final void send(String conversationId, String toAgent, Object body) {
    step.send(
        NewMessage.newBuilder()
            .setConversationId(conversationId)
            .setToAgent(toAgent)
            .setPerformative(Performative.PERFORMATIVE_INFORM)
            .setBody(encode(body))
            .build());
  }

  /** Starts a workflow or a call to a keyed agent. */
  public final <I> void submit(Workflow<I, ?> workflow, I input) {
    step.submit(workflow.task(input, references).build());
  }

  /** The same step in bytes, for documents, shared values and checkpoints. */
  public final Step untyped() {
    return step;
  }

  final ByteString encode(Object body) {
    return Payloads.encode(codec, body, Payloads.typeOf(body), references, "the message");
  }

  /** The step that completes a task. */
  public static final class ForTask<E> extends TypedStep<E> {
    private final DurableRun run;

    ForTask(Step step, Codec codec, Type eventType, DurableRun run) {
      super(step, codec, eventType, run.references());
      this.run = run;
    }

    /** The task's durable operations. Other handlers may change the state while this run waits. */
    public DurableRun run() {
      return run;
    }
  }

  /** The step that acknowledges a message. */
  public static final class ForMessage<E> extends TypedStep<E> {
    private final Message message;
    private final Run run;

    ForMessage(Step step, Codec codec, Type eventType, Message message, Run run) {
      super(step, codec, eventType, ((LiveRun) run).references());
      this.message = message;
      this.run = run;
    }

    public String sender() {
      return message.getFromAgent();
    }

    public String conversationId() {
      return message.getConversationId();
    }

    /** Replies to the sender with an INFORM message. */
    public void reply(Object body) {
      untyped().reply(message, encode(body));
    }

    /** The message's recorded effects, questions and sub-tasks. */
    public Run run() {
      return run;
    }
  }
}
