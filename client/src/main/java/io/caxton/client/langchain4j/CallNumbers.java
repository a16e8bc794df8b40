package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.model.chat.request.ChatRequest;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Numbers calls so that a replay gives each the same key. Calls inside an effect are counted
 * separately, because a replay skips them. Tools are counted in the order of the model's response,
 * because they may run concurrently. Where other conversations could disturb that count, a tool
 * call is named after the response that requested it.
 */
final class CallNumbers {
  /** A request's place among the requests for the same tool in one response. */
  private record Place(
      Object response,
      int index,
      int count,
      long threadId,
      WeakReference<Object> scope,
      Optional<CallOrigin> origin) {}

  /** Keyed by identity. The request is all that LangChain4j passes from a model to a tool. */
  private static final Map<ToolExecutionRequest, Place> PLACES =
      new MapMaker().weakKeys().makeMap();

  /** The id of the thread that created each recorded tool, also keyed by identity. */
  private static final Map<ToolSpecification, Long> CREATORS = new MapMaker().weakKeys().makeMap();

  private final Run run;
  private final long creator = Thread.currentThread().threadId();
  private final Map<List<Object>, Integer> counts = new HashMap<>();
  private final Map<List<Object>, Integer> firstNumbers = new HashMap<>();

  CallNumbers(Run run) {
    this.run = run;
  }

  /** Returns an equal specification that {@link #hasSharedTools} recognizes. */
  ToolSpecification register(ToolSpecification tool) {
    ToolSpecification copy = tool.toBuilder().build();
    CREATORS.put(copy, creator);
    return copy;
  }

  static boolean hasSharedTools(ChatRequest request) {
    long thread = Thread.currentThread().threadId();
    return request.toolSpecifications().stream()
        .anyMatch(tool -> CREATORS.getOrDefault(tool, thread) != thread);
  }

  boolean isOnOtherThread() {
    return Thread.currentThread().threadId() != creator;
  }

  /** Returns an equal message whose tool requests have known places. */
  AiMessage ordered(AiMessage message, Optional<CallOrigin> origin) {
    Object response = new Object();
    List<String> names =
        message.toolExecutionRequests().stream().map(ToolExecutionRequest::name).toList();
    List<ToolExecutionRequest> copies = new ArrayList<>();
    for (ToolExecutionRequest request : message.toolExecutionRequests()) {
      ToolExecutionRequest copy = request.toBuilder().build();
      PLACES.put(
          copy,
          new Place(
              List.of(response, String.valueOf(copy.name())),
              Collections.frequency(names.subList(0, copies.size()), copy.name()),
              Collections.frequency(names, copy.name()),
              Thread.currentThread().threadId(),
              new WeakReference<>(scope()),
              origin));
      copies.add(copy);
    }
    return message.toBuilder().toolExecutionRequests(copies).build();
  }

  synchronized int next(String name) {
    return reserve(name, 1);
  }

  synchronized String next(ToolExecutionRequest request, boolean byAiService) {
    // A program that runs tools itself may skip requests or wrap them in effects. It does so on
    // the thread that asked the model, where the order of the calls is already deterministic.
    Place place = PLACES.remove(request);
    if (place == null || (place.threadId() == Thread.currentThread().threadId() && !byAiService)) {
      return String.valueOf(next(request.name()));
    }
    // The concurrent tools of a sub-agent run outside the key space of the enclosing tool.
    Optional<CallOrigin> origin =
        place.origin().filter(call -> call.sharedTools() || !place.scope().refersTo(scope()));
    if (origin.isPresent()) {
      return origin.get().id() + '-' + (place.index() + 1);
    }
    int first =
        firstNumbers.computeIfAbsent(
            List.of(scope(), place.response()), unseen -> reserve(request.name(), place.count()));
    return String.valueOf(first + place.index());
  }

  private int reserve(String name, int count) {
    return counts.merge(List.of(scope(), name), count, Integer::sum) - count + 1;
  }

  Object scope() {
    return run instanceof LiveRun live ? live.scopeIdentity() : run;
  }
}
