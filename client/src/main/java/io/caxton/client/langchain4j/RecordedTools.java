package io.caxton.client.langchain4j;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.agent.tool.ToolSpecifications;
import dev.langchain4j.service.tool.DefaultToolExecutor;
import dev.langchain4j.service.tool.ToolExecutor;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes each call of a {@link Tool} an effect of a run. A tool may ask and delegate by that run
 * itself.
 */
public final class RecordedTools {
  private RecordedTools() {}

  /**
   * For {@code AiServices.tools}. Calls of one tool are named by their order: not for concurrent
   * ones.
   */
  public static Map<ToolSpecification, ToolExecutor> of(
      Run run, EffectPolicy policy, Object tools) {
    return of(run, "tool", policy, tools);
  }

  /** The same under a key of its own, for a second service with these tools. */
  public static Map<ToolSpecification, ToolExecutor> of(
      Run run, String key, EffectPolicy policy, Object tools) {
    Map<ToolSpecification, ToolExecutor> all = new LinkedHashMap<>();
    for (Method method : tools.getClass().getDeclaredMethods()) {
      if (method.isAnnotationPresent(Tool.class)) {
        ToolExecutor plain =
            DefaultToolExecutor.builder()
                .object(tools)
                .originalMethod(method)
                .methodToInvoke(method)
                .propagateToolExecutionExceptions(true)
                .build();
        AtomicInteger calls = new AtomicInteger();
        all.put(
            ToolSpecifications.toolSpecificationFrom(method),
            (request, memoryId) ->
                run.textEffect(
                    key + '/' + request.name() + '/' + calls.incrementAndGet(),
                    policy,
                    effect -> plain.execute(request, memoryId)));
      }
    }
    return all;
  }
}
