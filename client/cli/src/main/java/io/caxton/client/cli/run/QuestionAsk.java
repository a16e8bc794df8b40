package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.AskQuestionResponse;
import io.caxton.v1.NewQuestion;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "ask",
    description = "Creates a question for a person to answer, and prints its id without waiting.",
    footer = {
      "",
      "Example:",
      "  caxton question ask release-7 'Ship it?' --choices yes,no --within 2d --default no"
    })
final class QuestionAsk extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "ID",
      description =
          "An id that you choose for the question. Repeating the command with the same id and"
              + " content does not create a duplicate.")
  private String id;

  @Parameters(
      index = "1",
      paramLabel = "TEXT",
      description = "The text of the question, up to 16 KiB.")
  private String text;

  @Option(
      names = "--to",
      paramLabel = "WHO",
      description =
          "The person or team to assign the question to. The name is used for filtering and does"
              + " not restrict who can answer.")
  private String to = "";

  @Option(
      names = "--approvers",
      paramLabel = "NAME",
      split = ",",
      description =
          "Let only these identities answer, separated by commas (default: any identity with the"
              + " approver role).")
  private List<String> approvers = List.of();

  @Option(
      names = "--choices",
      paramLabel = "A,B",
      split = ",",
      description = "The allowed answers, separated by commas (default: any text).")
  private List<String> choices = List.of();

  @Option(
      names = "--choice",
      paramLabel = "TEXT",
      description =
          "Add one allowed answer, which may contain commas. Repeat the option for more answers.")
  private List<String> literalChoices = List.of();

  @Option(
      names = "--within",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Expire the question with its --default answer if it is still open after this long, such"
              + " as 2d (default: never).")
  private Duration within = Duration.ZERO;

  @Option(
      names = "--default",
      paramLabel = "ANSWER",
      description = "The answer to use if the question expires unanswered. Requires --within.")
  private String fallback = "";

  @Option(
      names = "--remind-every",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Submit a reminder task to --notice-queue at this interval, such as 4h, while the"
              + " question is open (default: no reminders).")
  private Duration remind = Duration.ZERO;

  @Option(
      names = "--escalate-after",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "Reassign the question to --escalate-to if it is still open after this long, such as 1d"
              + " (default: never).")
  private Duration escalate = Duration.ZERO;

  @Option(
      names = "--escalate-to",
      paramLabel = "WHO",
      description =
          "The person or team to reassign the question to when --escalate-after has passed.")
  private String escalateTo = "";

  @Option(
      names = "--notice-queue",
      paramLabel = "NAME",
      description =
          "Submit a task to this queue when the question is asked, at each reminder and on"
              + " escalation, so that your agent can notify people. The payload is the question's"
              + " text.")
  private String queue = "";

  @Option(
      names = "--answer-to",
      paramLabel = "AGENT",
      description = "Send the answer to this agent as a message.")
  private String agent = "";

  @Override
  public int run(CaxtonClient client) {
    NewQuestion.Builder question =
        NewQuestion.newBuilder()
            .setText(text)
            .setTo(to)
            .addAllApprovers(approvers.stream().map(String::strip).toList())
            .addAllChoices(choices.stream().map(String::strip).toList())
            .addAllChoices(literalChoices)
            .setWithinMillis(within.toMillis())
            .setDefaultAnswer(fallback)
            .setRemindEveryMillis(remind.toMillis())
            .setEscalateAfterMillis(escalate.toMillis())
            .setEscalateTo(escalateTo)
            .setNoticeQueue(queue);
    AskQuestionResponse done =
        join(
            client
                .questions()
                .ask(
                    AskQuestionRequest.newBuilder()
                        .setQuestionId(id)
                        .setQuestion(question)
                        .setAnswerTo(agent)
                        .build()));
    print(() -> ProtoJson.of(done), () -> id);
    return ExitCode.OK;
  }
}
