package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.langchain4j.data.message.ChatMessage;
import dev.langchain4j.data.message.ChatMessageDeserializer;
import dev.langchain4j.data.message.ChatMessageSerializer;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.memory.ChatMemory;
import dev.langchain4j.memory.chat.MessageWindowChatMemory;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.store.memory.chat.InMemoryChatMemoryStore;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  private static ByteString replayOnce(TaskContext task) throws IOException {
    if (task.attempt() == 1) {
      throw new IOException("replay");
    }
    return bytes("done");
  }

  @ParameterizedTest
  @CsvSource({"same,two,false", "changed,two,false", "same,one,true"})
  void shouldRejectConcurrentConversationsBeforeEitherGetsAnotherAnswer(
      String prompt, String second, boolean harmless) {
    LangChain4jProgram program = new LangChain4jProgram("=one", "=" + second);
    agent(
        "q",
        task -> {
          var model = new RecordedModel(task.recorded(), "model", program, EffectPolicy.REPEAT);
          List<Thread> threads = new ArrayList<>();
          for (String name : List.of("1", "2")) {
            String text = prompt.equals("same") ? prompt : name + task.attempt();
            threads.add(
                Thread.ofVirtual()
                    .unstarted(new FutureTask<>(() -> called(name + model.chat(text)))));
          }
          for (Thread thread : task.attempt() == 1 ? threads : threads.reversed()) {
            thread.start();
            thread.join();
          }
          return replayOnce(task);
        });

    String end = ended(submit(retried("q", 2))).toString();

    assertThat(end).contains(harmless ? "done" : "could be swapped");
    assertThat(calls).containsOnly("1one", "2" + second);
  }

  @Test
  void shouldAcceptEqualRequestsOfThreadsThatFollowEachOther() {
    LangChain4jProgram program = new LangChain4jProgram("=one", "=two");
    agent(
        "q",
        task -> {
          var model = new RecordedModel(task.recorded(), "model", program, EffectPolicy.REPEAT);
          for (int i = 0; i < 2; i++) {
            Thread.startVirtualThread(() -> called(model.chat("same"))).join();
          }
          return replayOnce(task);
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
    assertThat(calls).containsExactly("one", "two", "one", "two");
  }

  @Test
  void shouldRejectAReorderedLoopWhosePromptsContainTheTime() {
    LangChain4jProgram program = new LangChain4jProgram();
    agent(
        "q",
        task -> {
          var model = new RecordedModel(task.recorded(), "model", program, EffectPolicy.REPEAT);
          for (String name : task.attempt() == 1 ? List.of("ann") : List.of("bob", "ann")) {
            model.chat(name + " at " + System.nanoTime());
          }
          return replayOnce(task);
        });

    assertThat(ended(submit(retried("q", 2))).toString()).contains("could be swapped");
    assertThat(program.responses).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"blocking", "async", "memory", "manual"})
  void shouldKeepKeysWhicheverThreadRunsATool(String style) {
    LangChain4jProgram program = new LangChain4jProgram("pay:1 pay:2", "pay:3 pay:4");
    ExecutorService pool = closing(Executors.newSingleThreadExecutor());
    agent(
        "q",
        task -> {
          Run run = task.recorded();
          return run.effect(
              "outer",
              EffectPolicy.REPEAT.tries(2, Duration.ofMillis(1)),
              effect -> {
                // CallerRunsPolicy makes this choice by the load of the pool.
                Executor executor = calls.isEmpty() ? pool : Runnable::run;
                var service = program.recorded(run).executeToolsConcurrently(executor);
                called(
                    switch (style) {
                      case "blocking" -> LangChain4jProgram.observe(service);
                      case "async" -> service.build().later("hello").join();
                      case "memory" ->
                          service.chatMemory(copyingMemory()).build().later("hello").join();
                      default -> runTools(run, program, executor);
                    });
                if (calls.size() == 1) {
                  throw new IllegalStateException("replay");
                }
                return bytes("done");
              });
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
    assertThat(calls).containsExactly(calls.getFirst(), calls.getFirst());
    assertThat(program.log).contains("paid 1", "paid 2").doesNotHaveDuplicates();
  }

  @Test
  void shouldAcceptEqualAndChangedRequestsThatAPoolMakesInSequence() {
    LangChain4jProgram program = new LangChain4jProgram("=one", "=two");
    ExecutorService pool = closing(Executors.newFixedThreadPool(2));
    agent(
        "q",
        task -> {
          var model = new RecordedModel(task.recorded(), "model", program, EffectPolicy.REPEAT);
          called(pool.submit(() -> model.chat("same")).get() + model.chat("same"));
          model.chat("at " + System.nanoTime());
          return replayOnce(task);
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
    assertThat(calls).containsExactly("onetwo", "onetwo");
  }

  @Test
  void shouldLetTwoServicesWrapTheSameTools() {
    var program = new LangChain4jProgram("pay:1 remember", "=one", "pay:2", "=two");
    agent(
        "q",
        task -> {
          for (String name : List.of("a", "b")) {
            // Nothing reads the parameter that a replay cannot restore.
            called(program.converse(task.recorded(), name));
          }
          return replayOnce(task);
        });

    assertThat(result(submit(retried("q", 2)))).isEqualTo("done");
    assertThat(calls).containsExactly("one", "two", "one", "two");
    assertThat(program.log).containsOnlyOnce("paid 1", "paid 2");
  }

  private static ChatMemory copyingMemory() {
    var store =
        new InMemoryChatMemoryStore() {
          @Override
          public List<ChatMessage> getMessages(Object id) {
            return ChatMessageDeserializer.messagesFromJson(
                ChatMessageSerializer.messagesToJson(super.getMessages(id)));
          }
        };
    return MessageWindowChatMemory.builder().maxMessages(20).chatMemoryStore(store).build();
  }

  private static String runTools(Run run, LangChain4jProgram program, Executor executor) {
    var pay =
        RecordedTools.list(run, EffectPolicy.REPEAT, program.tools).stream()
            .filter(tool -> tool.name().equals("pay"))
            .findFirst()
            .orElseThrow()
            .toolExecutor();
    var model = new RecordedModel(run, "model", program, EffectPolicy.REPEAT);
    return model
        .chat(UserMessage.from("hi"))
        .aiMessage()
        .toolExecutionRequests()
        .reversed()
        .stream()
        .map(each -> CompletableFuture.supplyAsync(() -> pay.execute(each, ""), executor).join())
        .toList()
        .toString();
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
