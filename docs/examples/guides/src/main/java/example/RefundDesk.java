package example;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.StreamingChatModel;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.TokenStream;
import dev.langchain4j.service.tool.ToolArgumentsErrorHandler;
import dev.langchain4j.service.tool.ToolExecutionErrorHandler;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedStreamingModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.client.run.Budgets;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A LangChain4j agent whose tools delegate to a sub-agent, ask for approval and pay a refund. */
public final class RefundDesk {
  interface Clerk {
    String answer(String complaint);
  }

  interface StreamingClerk {
    TokenStream answer(String complaint);
  }

  static final Workflow<String, String> COMPLAINT =
      Workflow.of("complaints", String.class, String.class);
  static final Workflow<String, String> RESEARCH =
      Workflow.of("research", String.class, String.class);

  /** Pays once for each idempotency key. */
  interface Bank {
    String pay(String idempotencyKey, String order, int cents);
  }

  record Tools(DurableRun run, Bank bank) {
    @Tool("Finds out what happened to an order")
    String research(String order) {
      return run.call("task", RESEARCH, order);
    }

    @Tool("Refunds an order, if a person agrees")
    String refund(String order, int cents) {
      if (!run.approve("approval", "Refund order " + order + "?", cents)) {
        return "refused";
      }
      EffectPolicy retried = EffectPolicy.REPEAT.tries(5, Duration.ofSeconds(1));
      return run.effect(
          "pay", String.class, retried, call -> bank.pay(call.idempotencyKey(), order, cents));
    }
  }

  private RefundDesk() {}

  /** Connects to any server that implements OpenAI's API. */
  static ChatModel model(String url, String key, String name) {
    return OpenAiChatModel.builder().baseUrl(url).apiKey(key).modelName(name).maxRetries(0).build();
  }

  static Worker start(CaxtonClient client, ChatModel model, Bank bank) {
    return Worker.builder(client)
        .handle(COMPLAINT, (run, text) -> handle(run, text, model, bank))
        .handle(RESEARCH, (run, order) -> "lost in the post")
        .start();
  }

  private static String handle(DurableRun run, String complaint, ChatModel model, Bank bank) {
    // Model calls wait for this budget: caxton budget put desk tokens 1000000 --every 1d
    EffectPolicy paid =
        EffectPolicy.REPEAT
            .tries(5, Duration.ofSeconds(1))
            .charging(Budgets.charge("desk", "tokens", 4_000));
    Clerk clerk =
        AiServices.builder(Clerk.class)
            .chatModel(new RecordedModel(run.untyped(), "model", model, paid))
            .tools(RecordedTools.list(run.untyped(), EffectPolicy.REPEAT, new Tools(run, bank)))
            .toolArgumentsErrorHandler(ToolArgumentsErrorHandler.sendExceptionMessageToLlm())
            .toolExecutionErrorHandler(ToolExecutionErrorHandler.failInvocationUnlessVisibleToLlm())
            .build();
    return clerk.answer(complaint);
  }

  static String stream(DurableRun run, String complaint, StreamingChatModel model, Bank bank) {
    // The timeout ends a stream that stalls.
    EffectPolicy policy =
        EffectPolicy.REPEAT.tries(5, Duration.ofSeconds(1)).timeout(Duration.ofMinutes(5));
    CompletableFuture<ChatResponse> response = new CompletableFuture<>();
    AiServices.builder(StreamingClerk.class)
        .streamingChatModel(
            new RecordedStreamingModel(run.untyped(), "model", model, policy)
                .requiringFinishReason()
                .saying())
        .tools(RecordedTools.list(run.untyped(), EffectPolicy.REPEAT, new Tools(run, bank)))
        .toolArgumentsErrorHandler(ToolArgumentsErrorHandler.sendExceptionMessageToLlm())
        .toolExecutionErrorHandler(ToolExecutionErrorHandler.failInvocationUnlessVisibleToLlm())
        .executeToolsConcurrently()
        .build()
        .answer(complaint)
        .onCompleteResponse(response::complete)
        .onError(response::completeExceptionally)
        .start();
    return response.join().aiMessage().text();
  }

  /** Runs the agent with a scripted model, a scripted sub-agent and a simulated bank. */
  public static void main(String[] addresses) throws IOException {
    Bank bank =
        (key, order, cents) -> {
          System.out.println("Paying " + cents + " cents for order " + order);
          return "paid";
        };
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build();
        ScriptedModel model = new ScriptedModel()) {
      start(client, model.client(), bank).awaitStopped();
    }
  }
}
