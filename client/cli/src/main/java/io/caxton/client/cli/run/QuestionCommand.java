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
    description = "Lists, answers and creates questions for people, such as approval requests.",
    subcommands = {
      QuestionCommand.ListAll.class,
      QuestionCommand.Get.class,
      QuestionCommand.Reply.class,
      QuestionAsk.class
    })
public final class QuestionCommand {
  @Command(
      name = "list",
      description = "Lists open questions, oldest first.",
      footer = {"", "Example:", "  caxton question list --to support"})
  static final class ListAll extends ClientCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of results to list (default: 1000).")
    private int limit = 1_000;

    @Option(
        names = "--to",
        paramLabel = "WHO",
        description = "List only questions that are currently assigned to this person or team.")
    private String to;

    @Option(names = "--all", description = "Include answered, expired and withdrawn questions.")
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
      description = "Shows a question, the action that it asks to approve, and its answer.",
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
                  .line("assigned to", question.getDebtor())
                  .line("approvers", String.join(", ", asked.getApproversList()))
                  .line("asked by", question.getAskedBy())
                  .line("task or message", question.getSubject())
                  .line("choices", String.join(", ", asked.getChoicesList()))
                  .line(
                      "form",
                      asked.getFormList().stream()
                          .map(FormField::getName)
                          .collect(Collectors.joining(", ")))
                  .line("permits", asked.getPermits())
                  .line("permits hash", question.getPermitsSha256())
                  .line("asked", Names.wall(question.getAskedWallMillis()))
                  .duration("expires after", asked.getWithinMillis())
                  .line("default", asked.getDefaultAnswer())
                  .duration("remind every", asked.getRemindEveryMillis())
                  .duration("escalate after", asked.getEscalateAfterMillis())
                  .line("escalated", Names.wall(question.getEscalatedWallMillis()))
                  .line("answer", question.getAnswer())
                  .line("values", Names.labels(question.getValuesList()))
                  .line("note", question.getNote())
                  .line("answered by", question.getAnsweredBy())
                  .line("authenticated", question.getAuthenticated() ? "yes" : "")
                  .line("claimed name", question.getClaimedBy()));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "answer",
      description = {
        "Answers a question.",
        "Only the first answer is accepted. A competing answer is rejected with an error that says"
            + " who answered first."
      },
      footer = {"", "Example:", "  caxton question answer release-7 yes"})
  static final class Reply extends ClientCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The question's id.")
    private String id;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ANSWER",
        description =
            "The answer: one of the question's choices, or any text if it has no choices.")
    private String answer = "";

    @Option(
        names = "--value",
        paramLabel = "NAME=VALUE",
        description = "Fill in one field of the question's form. Repeat the option for each field.")
    private Map<String, String> values = Map.of();

    @Option(
        names = "--note",
        paramLabel = "TEXT",
        description = "A comment to store with the answer, up to 16 KiB.")
    private String note = "";

    @Option(
        names = "--by",
        paramLabel = "WHO",
        description =
            "The name to record as the author of the answer (default: your user name). With access"
                + " control, the author is your identity, and this name is stored beside it as"
                + " unverified.")
    private String by = System.getProperty("user.name");

    @Option(
        names = "--permits",
        paramLabel = "HASH",
        description =
            "Answer only if the action to approve has this SHA-256 hash, so that you approve"
                + " exactly what you reviewed. 'caxton question get' shows it as 'permits hash'.")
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
