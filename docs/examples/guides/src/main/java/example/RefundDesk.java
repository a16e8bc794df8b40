package example;

import com.google.protobuf.ByteString;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.tool.ToolArgumentsErrorHandler;
import dev.langchain4j.service.tool.ToolExecutionErrorHandler;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.client.run.Budgets;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A LangChain4j agent whose tools delegate to a sub-agent, ask for approval and pay a refund. */
public final class RefundDesk {
  interface Clerk {
    String answer(String complaint);
  }

  /** Pays once for each idempotency key. */
  interface Bank {
    String pay(String idempotencyKey, String order, int cents);
  }

  record Tools(Run run, Bank bank) {
    @Tool("Finds out what happened to an order")
    String research(String order) {
      NewTask task =
          NewTask.newBuilder()
              .setQueue("research")
              .setPayload(ByteString.copyFromUtf8(order))
              .build();
      return run.delegate("task", task).toStringUtf8();
    }

    @Tool("Refunds an order, if a person agrees")
    String refund(String order, int cents) {
      NewQuestion question =
          NewQuestion.newBuilder()
              .setTo("support")
              .setText("Refund order " + order + "?")
              .setPermits("pay " + cents + " cents for " + order)
              .addAllChoices(List.of("yes", "no"))
              .setWithinMillis(Duration.ofDays(3).toMillis())
              .setDefaultAnswer("no")
              .build();
      if (!run.ask("approval", question).getAnswer().equals("yes")) {
        return "refused";
      }
      return run.textEffect(
          "pay", EffectPolicy.REPEAT, effect -> bank.pay(effect.idempotencyKey(), order, cents));
    }
  }

  private RefundDesk() {}

  /** Connects to any server that implements OpenAI's API. */
  static ChatModel model(String url, String key, String name) {
    return OpenAiChatModel.builder().baseUrl(url).apiKey(key).modelName(name).maxRetries(0).build();
  }

  static Agent start(CaxtonClient client, ChatModel model, Bank bank) {
    return Agent.builder(client)
        .id("desk")
        .queues("complaints")
        .handler(task -> handle(task, model, bank))
        .start();
  }

  private static ByteString handle(TaskContext task, ChatModel model, Bank bank) {
    Run run = task.recorded();
    // Model calls wait for this budget: caxton budget put desk tokens 1000000 --every 1d
    EffectPolicy paid =
        EffectPolicy.REPEAT
            .tries(5, Duration.ofSeconds(1))
            .charging(Budgets.charge("desk", "tokens", 4_000));
    Clerk clerk =
        AiServices.builder(Clerk.class)
            .chatModel(new RecordedModel(run, "model", model, paid))
            .tools(RecordedTools.list(run, EffectPolicy.REPEAT, new Tools(run, bank)))
            .toolArgumentsErrorHandler(ToolArgumentsErrorHandler.sendExceptionMessageToLlm())
            .toolExecutionErrorHandler(ToolExecutionErrorHandler.failInvocationUnlessVisibleToLlm())
            .build();
    return ByteString.copyFromUtf8(clerk.answer(task.payload().toStringUtf8()));
  }

  /** Runs the agent with a scripted model, a scripted sub-agent and a simulated bank. */
  public static void main(String[] addresses) throws IOException {
    Bank bank =
        (key, order, cents) -> {
          System.out.println("Paying " + cents + " cents for order " + order);
          return "paid";
        };
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
        ScriptedModel model = new ScriptedModel();
        Agent researcher =
            Agent.builder(client)
                .id("researcher")
                .queues("research")
                .handler(task -> ByteString.copyFromUtf8("lost in the post"))
                .start()) {
      start(client, model.client(), bank).awaitStopped();
    }
  }
}
