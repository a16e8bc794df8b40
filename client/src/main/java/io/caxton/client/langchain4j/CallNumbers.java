package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.data.message.AiMessage;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers calls so that a replay gives each the same key. Calls inside an effect are counted
 * separately, because a replay skips them. Tools are counted in the order of the model's response,
 * because they may run concurrently.
 */
final class CallNumbers {
  /** A request's place among the requests for the same tool in one response. */
  private record Place(Object response, int index, int count, long threadId) {}

  /** Keyed by identity. The request is all that LangChain4j passes from a model to a tool. */
  private static final Map<ToolExecutionRequest, Place> PLACES =
      new MapMaker().weakKeys().makeMap();

  private final Run run;
  private final Map<List<Object>, Integer> counts = new HashMap<>();
  private final Map<List<Object>, Integer> firstNumbers = new HashMap<>();

  CallNumbers(Run run) {
    this.run = run;
  }

  /** Returns an equal message whose tool requests have known places. */
  static AiMessage ordered(AiMessage message) {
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
              Thread.currentThread().threadId()));
      copies.add(copy);
    }
    return message.toBuilder().toolExecutionRequests(copies).build();
  }

  synchronized int next(String name) {
    return reserve(name, 1);
  }

  synchronized int next(ToolExecutionRequest request, boolean byAiService) {
    // A program that runs tools itself may skip requests or wrap them in effects. It does so on
    // the thread that asked the model, where the order of the calls is already deterministic.
    Place place = PLACES.remove(request);
    if (place == null || (place.threadId() == Thread.currentThread().threadId() && !byAiService)) {
      return next(request.name());
    }
    return place.index()
        + firstNumbers.computeIfAbsent(
            List.of(scope(), place.response()), unseen -> reserve(request.name(), place.count()));
  }

  private int reserve(String name, int count) {
    return counts.merge(List.of(scope(), name), count, Integer::sum) - count + 1;
  }

  private Object scope() {
    return run instanceof LiveRun live ? live.scopeIdentity() : run;
  }
}
