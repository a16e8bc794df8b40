package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.v1.NewQuestion;

/** Drafts a reply to a support ticket, waits for a person's approval, and sends the reply. */
public final class ReplyAgent {
  static ByteString handle(TaskContext task) {
    Run run = task.recorded();
    String ticket = task.payload().toStringUtf8();

    // Once the draft is recorded, later attempts receive it without calling the model.
    String draft = run.textEffect("draft", EffectPolicy.REPEAT, call -> askModel(ticket));

    // The task is suspended until a person answers. No process has to stay alive.
    NewQuestion question =
        NewQuestion.newBuilder()
            .setTo("support")
            .setText("Send this reply?")
            .setPermits(draft)
            .addChoices("yes")
            .addChoices("no")
            .build();
    if (!run.ask("approval", question).getAnswer().equals("yes")) {
      return ByteString.copyFromUtf8("rejected");
    }
    return run.effect("send", call -> sendMail(call.idempotencyKey(), draft));
  }

  /** A scripted stand-in for an LLM. Call your model here. */
  static String askModel(String ticket) {
    System.out.println("Calling the model");
    return "We are sorry that " + ticket + ".";
  }

  /** A stand-in for a mail service. A real service uses the key to drop duplicates. */
  static ByteString sendMail(String idempotencyKey, String text) {
    System.out.println("Sending: " + text);
    return ByteString.copyFromUtf8("sent");
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
        Agent agent =
            Agent.builder(client)
                .id("replier")
                .queues("tickets")
                .handler(ReplyAgent::handle)
                .start()) {
      System.out.println("Process " + ProcessHandle.current().pid() + " is ready");
      agent.awaitStopped();
    }
  }
}
