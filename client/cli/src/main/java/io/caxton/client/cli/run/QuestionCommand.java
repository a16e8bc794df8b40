package io.caxton.client.cli.run;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Range;
import io.caxton.client.console.Table;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AnswerQuestionResponse;
import io.caxton.v1.FormField;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.ListQuestionsResponse;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.Question;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "question",
    mixinStandardHelpOptions = true,
    description = "Shows what agents ask people, and answers it.",
    subcommands = {
      QuestionCommand.ListAll.class,
      QuestionCommand.Get.class,
      QuestionCommand.Reply.class,
      QuestionAsk.class
    })
public final class QuestionCommand {
  @Command(
      name = "list",
      description = "Lists open questions, the oldest first.",
      footer = {"", "Example:", "  caxton question list --to support"})
  static final class ListAll extends ClientCommand {
    @Option(names = "--limit", paramLabel = "N", description = "At most so many (default: 1000).")
    private int limit = 1_000;

    @Option(
        names = "--to",
        paramLabel = "WHO",
        description = "Only those that this one is to answer.")
    private String to;

    @Option(names = "--all", description = "Also those that have ended.")
    private boolean ended;

    @Override
    public int run(CaxtonClient client) {
      Range.check("--limit", limit, 1, Integer.MAX_VALUE);
      ListQuestionsRequest.Builder request = ListQuestionsRequest.newBuilder().setAll(ended);
      Optional.ofNullable(to).ifPresent(request::setTo);
      Pages.Items<Question> all =
          Pages.all(
              limit,
              page -> join(client.questions().list(request.setPage(page).build())),
              ListQuestionsResponse::getQuestionsList,
              ListQuestionsResponse::getNextPageToken);
      Table table = new Table("ID", "STATE", "TO", "ASKED", "CHOICES", "PERMITS", "TEXT");
      all.items()
          .forEach(
              one ->
                  table.row(
                      one.getId(),
                      Names.of(one.getState().getValueDescriptor()),
                      one.getDebtor(),
                      Names.wall(one.getAskedWallMillis()),
                      String.join("|", one.getAsked().getChoicesList()),
                      one.getAsked().getPermits(),
                      one.getAsked().getText()));
      print(
          () -> all.object("questions"),
          () -> table.isEmpty() ? "no questions" : table + all.note());
      return ExitCode.OK;
    }
  }

  @Command(
      name = "get",
      description = "Shows one question, with what it permits and its answer.",
      footer = {"", "Example:", "  caxton question get release-7"})
  static final class Get extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The question's id.")
    private String id;

    @Override
    public int run(CaxtonClient client) {
      Question question = join(client.questions().get(id));
      NewQuestion asked = question.getAsked();
      print(
          () -> ProtoJson.of(question),
          () ->
              new Sheet()
                  .line("text", asked.getText())
                  .line("state", Names.of(question.getState().getValueDescriptor()))
                  .line("to", question.getDebtor())
                  .line("for", question.getSubject())
                  .line("choices", String.join(", ", asked.getChoicesList()))
                  .line(
                      "form",
                      asked.getFormList().stream()
                          .map(FormField::getName)
                          .collect(Collectors.joining(", ")))
                  .line("permits", asked.getPermits())
                  .line("its hash", question.getPermitsSha256())
                  .line("asked", Names.wall(question.getAskedWallMillis()))
                  .duration("within", asked.getWithinMillis())
                  .line("default", asked.getDefaultAnswer())
                  .duration("remind every", asked.getRemindEveryMillis())
                  .duration("escalate after", asked.getEscalateAfterMillis())
                  .line("escalated", Names.wall(question.getEscalatedWallMillis()))
                  .line("answer", question.getAnswer())
                  .line("values", Names.labels(question.getValuesList()))
                  .line("note", question.getNote())
                  .line("by", question.getAnsweredBy()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "answer",
      description = "Answers a question. The first answer counts; a later one hears who was first.",
      footer = {"", "Example:", "  caxton question answer release-7 yes"})
  static final class Reply extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The question's id.")
    private String id;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ANSWER",
        description = "One of its choices, or any text.")
    private String answer = "";

    @Option(
        names = "--value",
        paramLabel = "NAME=VALUE",
        description = "A field of its form; repeatable.")
    private Map<String, String> values = Map.of();

    @Option(names = "--note", paramLabel = "TEXT", description = "Kept with the answer.")
    private String note = "";

    @Option(names = "--by", paramLabel = "WHO", description = "Who answers (default: your login).")
    private String by = System.getProperty("user.name");

    @Option(
        names = "--permits",
        paramLabel = "HASH",
        description = "Refuse unless it permits what has this hash.")
    private String permits = "";

    @Override
    public int run(CaxtonClient client) {
      AnswerQuestionResponse done =
          join(
              client
                  .questions()
                  .answer(
                      AnswerQuestionRequest.newBuilder()
                          .setQuestionId(id)
                          .setAnswer(answer)
                          .addAllValues(Names.labels(values))
                          .setNote(note)
                          .setBy(by)
                          .setPermitsSha256(permits)
                          .build()));
      print(
          () -> ProtoJson.of(done),
          () -> "answered, at position " + done.getApplied().getPosition());
      return ExitCode.OK;
    }
  }
}
