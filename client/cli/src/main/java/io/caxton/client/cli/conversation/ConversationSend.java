package io.caxton.client.cli.conversation;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.Sent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "send",
    description = "Sends a message to an agent, and opens the conversation if it does not exist.",
    footer = {
      "",
      "Examples:",
      "  caxton conversation send order-17 'where is it?' --from me --to desk",
      "  caxton conversation send order-17 '?' --from me --to desk --kind query --reply-with q1"
    })
final class ConversationSend extends ClientCommand {
  /** What the message is; the cluster alone says that time is over. */
  enum Kind {
    INFORM,
    REQUEST,
    QUERY,
    PROPOSE,
    ACCEPT,
    REJECT,
    AGREE,
    REFUSE,
    FAILURE,
    CANCEL
  }

  @Parameters(index = "0", paramLabel = "ID", description = "The conversation's id.")
  private String id;

  @Parameters(index = "1", paramLabel = "TEXT", description = "The body of the message.")
  private String text;

  @Option(
      names = "--from",
      paramLabel = "AGENT",
      required = true,
      description =
          "The id of the sending agent. If that agent is not running, the command registers it for"
              + " the duration of the call.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "AGENT",
      required = true,
      description = "The id of the receiving agent.")
  private String to;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      defaultValue = "INFORM",
      description =
          "The intent of the message (its performative): ${COMPLETION-CANDIDATES} (default:"
              + " ${DEFAULT-VALUE}).")
  private Kind kind;

  @Option(
      names = "--reply-with",
      paramLabel = "NAME",
      description =
          "Request a reply, with this correlation id. The recipient quotes the id in its reply"
              + " (--in-reply-to).")
  private String replyWith = "";

  @Option(
      names = "--in-reply-to",
      paramLabel = "NAME",
      description =
          "Send this message as the reply to the request that has this correlation id"
              + " (--reply-with).")
  private String inReplyTo = "";

  @Override
  public int run(CaxtonClient client) {
    Sent sent = InTheNameOf.agent(client, from, agent -> send(client.conversations().of(agent)));
    print(
        () -> ProtoJson.of(sent), () -> "sent message " + sent.getSeq() + " in conversation " + id);
    return ExitCode.OK;
  }

  private Sent send(AgentMessages messages) {
    try {
      join(messages.open(OpenConversationRequest.newBuilder().setConversationId(id).build()));
    } catch (CaxtonException e) {
      if (e.reason() != ErrorReason.ALREADY_EXISTS) {
        throw e;
      }
    }
    return join(
        messages.send(
            NewMessage.newBuilder()
                .setConversationId(id)
                .setToAgent(to)
                .setPerformative(Performative.valueOf("PERFORMATIVE_" + kind))
                .setBody(ByteString.copyFromUtf8(text))
                .setReplyWith(replyWith)
                .setInReplyTo(inReplyTo)
                .build()));
  }
}
