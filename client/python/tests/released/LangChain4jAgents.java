import com.google.protobuf.ByteString;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
import dev.langchain4j.memory.chat.MessageWindowChatMemory;
import dev.langchain4j.model.chat.ChatModel;
import dev.langchain4j.model.chat.request.ChatRequest;
import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.service.AiServices;
import dev.langchain4j.service.tool.ToolErrorHandlerResult;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.state.Step;
import io.caxton.client.codec.Codec;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.Worker;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.client.langchain4j.StepMemory;
import java.util.List;
import java.util.stream.Stream;

/** A released user's LangChain4j agents. Never change one; README.md explains why. */
public final class LangChain4jAgents {
  public interface Assistant {
    String answer(String question);
  }

  public record Tools(JavaProgram program) {
    @Tool
    public List<String> find() {
      return List.of(program.visit("find", ""));
    }

    @Tool
    public String track() {
      return program.visit("track", "");
    }

    @Tool
    public String picky() {
      throw new IllegalStateException(program.visit("picky", ""));
    }

    @Tool
    public String refund() {
      return program.effect("inner") + ", " + program.effect("hang");
    }

    @Tool
    public String ship() {
      return program.run().approve("ship", "Ship?", 17) ? program.effect("late") : "denied";
    }
  }

  /** Takes one turn of the script in each call, and then repeats what the tools returned. */
  record Model(JavaProgram program, List<String> script) implements ChatModel {
    @Override
    public ChatResponse doChat(ChatRequest request) {
      int turn = (int) request.messages().stream().filter(AiMessage.class::isInstance).count();
      String action = turn < script.size() ? script.get(turn) : "reply";
      String text = program.visit(action.equals("hang") ? action : "model-" + turn, "");
      List<String> results =
          request.messages().stream()
              .filter(ToolExecutionResultMessage.class::isInstance)
              .map(message -> ((ToolExecutionResultMessage) message).text())
              .toList();
      AiMessage message =
          action.equals("hang") || action.equals("reply")
              ? AiMessage.from(text + results)
              : AiMessage.from(
                  ToolExecutionRequest.builder()
                      .id("call-" + turn)
                      .name(action)
                      .arguments("{}")
                      .build());
      return ChatResponse.builder().aiMessage(message).build();
    }
  }

  static AiServices<Assistant> service(JavaProgram program, String... script) {
    Run run = program.run().untyped();
    return AiServices.builder(Assistant.class)
        .chatModel(
            new RecordedModel(
                run, "model", new Model(program, List.of(script)), EffectPolicy.REPEAT))
        .tools(RecordedTools.list(run, EffectPolicy.REPEAT, new Tools(program)))
        .toolExecutionErrorHandler(
            (error, context) -> ToolErrorHandlerResult.text(error.toString()));
  }

  static Step talk(StepMemory memory, TaskContext task) {
    String answer =
        service(
                new JavaProgram("talker", DurableRun.of(task, Codec.json())),
                "find",
                "reply",
                "refund")
            .chatMemory(
                MessageWindowChatMemory.builder().maxMessages(20).chatMemoryStore(memory).build())
            .build()
            .answer("Help");
    return memory.step().result(ByteString.copyFrom(Codec.json().encode(answer, String.class)));
  }

  static void serveAgent(Worker.Builder worker, String name, String... script) {
    JavaProgram.serve(worker, name, program -> service(program, script).build().answer("Help"));
  }

  static void serve(CaxtonClient client, Worker.Builder worker) {
    serveAgent(worker, "agent_tool", "find", "find", "picky", "refund", "track");
    serveAgent(worker, "agent_model", "find", "hang");
    serveAgent(worker, "agent_approval", "find", "ship");
    JavaProgram.serve(
        worker,
        "stateful",
        program ->
            Stream.of("1", "2", "3")
                .map(key -> program.run().call(key, JavaProgram.function("talker"), ""))
                .toList());
    StatefulAgent.builder(client, StepMemory.CHATS)
        .id("talker")
        .queues("talker")
        .onTask((chats, task) -> talk(new StepMemory(chats), task))
        .start();
  }
}
