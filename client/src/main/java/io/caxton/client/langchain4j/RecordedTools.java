package io.caxton.client.langchain4j;

import dev.langchain4j.agent.tool.CompensateFor;
import dev.langchain4j.agent.tool.ReturnBehavior;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.service.tool.AiServiceTool;
import dev.langchain4j.service.tool.ToolExecutor;
import dev.langchain4j.service.tool.ToolProvider;
import dev.langchain4j.service.tool.ToolProviderRequest;
import dev.langchain4j.service.tool.ToolProviderResult;
import dev.langchain4j.service.tool.ToolService;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Records each call of a {@link Tool} as an effect of a run, under the key KEY/TOOL/NUMBER. A tool
 * may itself use the run for effects, questions and sub-tasks.
 */
public final class RecordedTools {
  private static final System.Logger LOG = System.getLogger(RecordedTools.class.getName());
  private static final Set<Object> WARNED = ConcurrentHashMap.newKeySet();

  private RecordedTools() {}

  /**
   * Returns the idempotency key of the tool call that this thread is running. A call that is
   * repeated has the same key.
   */
  public static String idempotencyKey() {
    EffectCall.Try current = RecordedCall.CURRENT.get();
    if (current == null) {
      throw new IllegalStateException("call idempotencyKey() on the thread of a recorded tool");
    }
    return current.idempotencyKey();
  }

  /** Returns the tools of an object for {@code AiServices.tools}, under the key "tool". */
  public static List<AiServiceTool> list(Run run, EffectPolicy policy, Object tools) {
    return list(run, "tool", policy, tools);
  }

  /** Uses another key, for a second service that has the same tools. */
  public static List<AiServiceTool> list(Run run, String key, EffectPolicy policy, Object tools) {
    if (Stream.<Class<?>>iterate(tools.getClass(), Objects::nonNull, Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .anyMatch(method -> method.isAnnotationPresent(CompensateFor.class))) {
      warnOnce(
          "LangChain4j does not call the @CompensateFor methods of "
              + tools.getClass().getName()
              + " when its tools are recorded. Use a saga instead.");
    }
    return recorded(run, key, policy, new CallNumbers(run), ToolService.findTools(tools));
  }

  /**
   * Records the tools of a provider, such as an MCP client, for {@code AiServices.toolProvider}.
   */
  public static ToolProvider provider(
      Run run, String key, EffectPolicy policy, ToolProvider provider) {
    CallNumbers numbers = new CallNumbers(run);
    return new ToolProvider() {
      @Override
      public ToolProviderResult provideTools(ToolProviderRequest request) {
        ToolProviderResult provided = provider.provideTools(request);
        return new ToolProviderResult(
            recorded(
                run,
                key,
                policy,
                numbers,
                provided == null ? List.of() : provided.aiServiceTools()));
      }

      @Override
      public boolean isDynamic() {
        return provider.isDynamic();
      }
    };
  }

  /** Like {@link #list}, but a map cannot tell LangChain4j a tool's {@code returnBehavior}. */
  public static Map<ToolSpecification, ToolExecutor> of(
      Run run, EffectPolicy policy, Object tools) {
    return of(run, "tool", policy, tools);
  }

  /** The same under a key of its own, for a second service with these tools. */
  public static Map<ToolSpecification, ToolExecutor> of(
      Run run, String key, EffectPolicy policy, Object tools) {
    Map<ToolSpecification, ToolExecutor> all = new LinkedHashMap<>();
    for (AiServiceTool tool : list(run, key, policy, tools)) {
      if (tool.returnBehavior() != ReturnBehavior.TO_LLM) {
        warnOnce(
            "RecordedTools.of cannot apply the returnBehavior of tool '"
                + tool.name()
                + "'. Use RecordedTools.list instead.");
      }
      all.put(tool.toolSpecification(), tool.toolExecutor());
    }
    return all;
  }

  private static List<AiServiceTool> recorded(
      Run run, String key, EffectPolicy policy, CallNumbers numbers, List<AiServiceTool> tools) {
    return tools.stream()
        .map(
            tool ->
                tool.toBuilder()
                    .toolSpecification(numbers.register(tool.toolSpecification()))
                    .toolExecutor(
                        new RecordedToolExecutor(run, key, policy, numbers, tool.toolExecutor()))
                    .build())
        .toList();
  }

  private static void warnOnce(String warning) {
    warnOnce(warning, warning);
  }

  static void warnOnce(Object kind, String warning) {
    if (WARNED.add(kind)) {
      LOG.log(System.Logger.Level.WARNING, warning);
    }
  }
}
