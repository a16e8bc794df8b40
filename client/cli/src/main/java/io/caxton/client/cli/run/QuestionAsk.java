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
    description = "Asks a question outside of a handler.",
    footer = {
      "",
      "Example:",
      "  caxton question ask release-7 'Ship it?' --choices yes,no --within 2d --default no"
    })
final class QuestionAsk extends ClientCommand {
  @Parameters(index = "0", paramLabel = "ID", description = "The question's id.")
  private String id;

  @Parameters(index = "1", paramLabel = "TEXT", description = "What is asked.")
  private String text;

  @Option(names = "--to", paramLabel = "WHO", description = "Who is to answer.")
  private String to = "";

  @Option(
      names = "--choices",
      paramLabel = "A,B",
      split = ",",
      description = "What may be answered (default: any text).")
  private List<String> choices = List.of();

  @Option(
      names = "--choice",
      paramLabel = "TEXT",
      description = "One more choice, taken as typed even if it contains commas; repeatable.")
  private List<String> literalChoices = List.of();

  @Option(
      names = "--within",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Then it ends with its default.")
  private Duration within = Duration.ZERO;

  @Option(
      names = "--default",
      paramLabel = "ANSWER",
      description = "Counts if nobody answers in time.")
  private String fallback = "";

  @Option(
      names = "--remind-every",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "A notice each time.")
  private Duration remind = Duration.ZERO;

  @Option(
      names = "--escalate-after",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Then it goes to --escalate-to.")
  private Duration escalate = Duration.ZERO;

  @Option(names = "--escalate-to", paramLabel = "WHO", description = "Who is to answer then.")
  private String escalateTo = "";

  @Option(
      names = "--notice-queue",
      paramLabel = "NAME",
      description = "Gets a task now, at reminders and at the escalation.")
  private String queue = "";

  @Option(names = "--answer-to", paramLabel = "AGENT", description = "Is sent the answer.")
  private String agent = "";

  @Override
  public int run(CaxtonClient client) {
    NewQuestion.Builder question =
        NewQuestion.newBuilder()
            .setText(text)
            .setTo(to)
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
