package io.caxton.client.langchain4j;

import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.invocation.InvocationContext;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.tool.DefaultToolExecutor;
import dev.langchain4j.service.tool.ToolExecutionResult;
import dev.langchain4j.service.tool.ToolExecutor;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs one tool as an effect, and passes its results and exceptions on unchanged. */
record RecordedToolExecutor(
    Run run, String key, EffectPolicy policy, CallNumbers numbers, ToolExecutor tool)
    implements ToolExecutor {
  private static final Pattern NOT_IN_KEYS = Pattern.compile("[^A-Za-z0-9._:/-]+");

  @Override
  public String execute(ToolExecutionRequest request, Object memoryId) {
    return executeWithContext(request, InvocationContext.builder().chatMemoryId(memoryId).build())
        .resultText();
  }

  @Override
  public ToolExecutionResult executeWithContext(
      ToolExecutionRequest request, InvocationContext context) {
    return perform(request, context, () -> tool.executeWithContext(request, context));
  }

  @Override
  public CompletableFuture<ToolExecutionResult> executeAsync(
      ToolExecutionRequest request, InvocationContext context) {
    return RecordedCall.completed(
        () ->
            perform(
                request, context, () -> RecordedCall.await(tool.executeAsync(request, context))));
  }

  private ParameterChanges changes(ToolExecutionRequest request, InvocationContext context) {
    Class<?> owner =
        tool instanceof DefaultToolExecutor method
            ? method.originalMethod().getDeclaringClass()
            : tool.getClass();
    InvocationParameters parameters =
        Optional.ofNullable(context)
            .map(InvocationContext::invocationParameters)
            .orElseGet(InvocationParameters::new);
    boolean receives =
        !(tool instanceof DefaultToolExecutor method)
            || Stream.of(method.originalMethod().getParameterTypes())
                .anyMatch(
                    type ->
                        InvocationParameters.class.isAssignableFrom(type)
                            || InvocationContext.class.isAssignableFrom(type))
            || parameters.asMap().values().stream().anyMatch(owner::isInstance);
    return new ParameterChanges(
        run, request.name(), owner.getName(), toolsObject(), parameters, receives);
  }

  /** LangChain4j has no accessor for it. Returns null for a tool that is not a method. */
  private Object toolsObject() {
    try {
      return tool instanceof DefaultToolExecutor ? Slots.ofFields(tool).get("object") : null;
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private ToolExecutionResult perform(
      ToolExecutionRequest request, InvocationContext context, Supplier<ToolExecutionResult> work) {
    String name =
        NOT_IN_KEYS
            .matcher(request.name())
            .replaceAll(match -> ":" + Integer.toHexString(match.group().hashCode()));
    boolean byAiService = context != null && context.interfaceName() != null;
    boolean requested = byAiService && CallNumbers.isOutstanding(request);
    if (run instanceof LiveRun live && byAiService) {
      live.outages().callsBackHere(context.invocationId());
    }
    ParameterChanges changes = changes(request, context);
    RecordedToolCall call = new RecordedToolCall(tool, changes, requested, work);
    String prefix = key + '/' + name + '/';
    try {
      return numbers.inScopeOf(
          request,
          byAiService,
          () -> {
            changes.begin();
            if (run instanceof LiveRun live && requested) {
              live.outages().requestedToolBegins();
            }
            return call.perform(run, prefix + numbers.next(prefix, request, byAiService), policy);
          });
    } catch (EffectFailed failed) {
      if (run instanceof LiveRun live
          && byAiService
          && policy.hold().isEmpty()
          && live.outages().isOutage(failed)) {
        live.outages().toolFailed(context.invocationId(), failed);
      }
      throw RecordedCall.original(failed);
    } finally {
      changes.release();
    }
  }
}
