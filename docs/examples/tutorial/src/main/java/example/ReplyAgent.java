package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;

/** Drafts a reply to a support ticket, waits for a person's approval, and sends the reply. */
public final class ReplyAgent {
  record Ticket(String text) {}

  static final Workflow<Ticket, String> REPLY = Workflow.of("tickets", Ticket.class, String.class);

  static String reply(DurableRun run, Ticket ticket) {
    // Once the draft is recorded, later attempts receive it without calling the model.
    String draft = run.step("draft", String.class, () -> askModel(ticket.text()));

    // The run is suspended until a person answers. No process has to stay alive.
    if (!run.approve("approval", Ask.of("Send this reply?").to("support").permits(draft))) {
      return "rejected";
    }
    return run.effect("send", String.class, call -> sendMail(call.idempotencyKey(), draft));
  }

  /** A scripted stand-in for an LLM. Call your model here. */
  static String askModel(String ticket) {
    System.out.println("Calling the model");
    return "We are sorry that " + ticket + ".";
  }

  /** A stand-in for a mail service. A real service uses the key to drop duplicates. */
  static String sendMail(String idempotencyKey, String text) {
    System.out.println("Sending: " + text);
    return "sent";
  }

  public static void main(String[] addresses) {
    CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
    Worker.builder(client).handle(REPLY, ReplyAgent::reply).start();
    System.out.println("Process " + ProcessHandle.current().pid() + " is ready");
  }
}
