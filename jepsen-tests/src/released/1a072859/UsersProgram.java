import static io.caxton.client.CaxtonException.join;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.run.Budgets;
import io.caxton.client.value.Fields;
import io.caxton.v1.ListBudgetsRequest;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A user's program for the second release, with the features that this release added. It is
 * compiled against that release's classes and never changed. Its arguments are the addresses of a
 * cluster and an unused fleet. It exits with 0 if every check holds.
 */
public final class UsersProgram {
  private UsersProgram() {}

  public static void main(String[] arguments) throws Exception {
    try (CaxtonClient client =
        CaxtonClient.builder()
            .addresses(arguments[0].split(","))
            .fleet(arguments[1])
            .callTimeout(Duration.ofSeconds(60))
            .build()) {
      refundAfterApproval(client);
      join(client.values().declare("stock", Fields.counter("sold")));
      join(client.values().update("stock", Fields.add("sold", 2)));
      join(client.values().orApart().update("stock", Fields.add("sold", 3)));
      check(join(client.values().get("stock")).count("sold") == 5, "both updates are applied");
    }
  }

  private static void refundAfterApproval(CaxtonClient client) throws Exception {
    AtomicInteger calls = new AtomicInteger();
    CompletableFuture<String> result = new CompletableFuture<>();
    join(client.budgets().put(Budgets.charge("acme", "tokens", 100), Duration.ZERO));
    join(client.tasks().submit(NewTask.newBuilder().setId("refund").setQueue("refunds").build()));
    try (Agent bank =
            Agent.builder(client)
                .id("bank")
                .queues("bank")
                .handler(task -> ByteString.copyFromUtf8("paid"))
                .start();
        Agent support =
            Agent.builder(client)
                .id("support")
                .queues("notices")
                .handler(
                    task -> {
                      for (Question open :
                          join(client.questions().list(ListQuestionsRequest.getDefaultInstance()))
                              .getQuestionsList()) {
                        join(client.questions().answer(open.getId(), "yes", "support"));
                      }
                      return ByteString.EMPTY;
                    })
                .start();
        Agent clerk =
            Agent.builder(client)
                .id("clerk")
                .queues("refunds")
                .handler(
                    task -> {
                      Run run = task.recorded();
                      String order =
                          run.textEffect(
                              "look-up",
                              EffectPolicy.REPEAT.charging(Budgets.charge("acme", "tokens", 10)),
                              effect -> "order " + calls.incrementAndGet());
                      Question approval =
                          run.ask(
                              "approval",
                              NewQuestion.newBuilder()
                                  .setText("Refund " + order + "?")
                                  .setTo("support")
                                  .setNoticeQueue("notices")
                                  .setRemindEveryMillis(1_000)
                                  .build());
                      ByteString payment =
                          run.delegate("pay", NewTask.newBuilder().setQueue("bank").build());
                      result.complete(
                          order + " " + approval.getAnswer() + " " + payment.toStringUtf8());
                      return payment;
                    })
                .start()) {
      check(
          result.get(60, TimeUnit.SECONDS).equals("order 1 yes paid"),
          "the run resumes with its recorded results");
    }
    check(
        join(client.budgets().list(ListBudgetsRequest.getDefaultInstance()))
                .getBudgets(0)
                .getSpent()
            == 10,
        "the budget is charged once");
  }

  private static void check(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }
}
