package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Conversations that share a model or tools, and start in another order in a replay. */
class LangChain4jConcurrencyTest extends RunTestBase {
  /** The second branch starts when the first has ended or is being held back. */
  private static void branches(TaskContext task, Consumer<String> branch) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      if (task.attempt() == 1) {
        threads.submit(() -> branch.accept("1")).get();
        threads.submit(() -> branch.accept("2")).get();
        throw new IOException("replay");
      }
      Thread early = Thread.startVirtualThread(() -> branch.accept("2"));
      soon()
          .dontCatchUncaughtExceptions()
          .until(() -> !early.isAlive() || early.getState() == Thread.State.TIMED_WAITING);
      try {
        threads.submit(() -> branch.accept("1")).get();
      } finally {
        early.join();
      }
    }
  }

  @Test
  void shouldRejectSwappedResponsesButAcceptAChangedPrompt() {
    LangChain4jProgram program = new LangChain4jProgram("=one", "=two", "=three");
    agent(
        "q",
        task -> {
          var model = new RecordedModel(task.recorded(), "model", program, EffectPolicy.REPEAT);
          if (task.payload().isEmpty()) {
            branches(task, name -> called(name + model.chat(name)));
          }
          String answer = model.chat("attempt " + task.attempt());
          if (task.attempt() == 1) {
            throw new IOException("replay");
          }
          return bytes(answer);
        });

    assertThat(ended(submit(retried("q", 2))).toString()).contains("could be swapped");
    assertThat(calls).containsExactly("1one", "2two");
    assertThat(result(submit(retried("q", 2).setPayload(bytes("alone"))))).isEqualTo("three");
  }

  @Test
  void shouldGiveEachConversationItsOwnResultsOfSharedTools() {
    LangChain4jProgram bank = new LangChain4jProgram();
    agent(
        "q",
        task -> {
          var tools = RecordedTools.list(task.recorded(), EffectPolicy.REPEAT, bank.tools);
          branches(
              task,
              name -> {
                var model = new LangChain4jProgram("pay:" + name);
                called(
                    LangChain4jProgram.observe(
                        AiServices.builder(LangChain4jProgram.Assistant.class)
                            .chatModel(
                                new RecordedModel(
                                    task.recorded(), name, model, EffectPolicy.REPEAT))
                            .tools(tools)));
              });
          return bytes("done");
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
    List<String> seen = List.copyOf(calls);
    assertThat(seen.subList(2, seen.size())).hasSameElementsAs(seen.subList(0, 2));
    assertThat(bank.log).containsExactly("paid 1", "paid 2");
  }
}
