package io.caxton.client.langchain4j;

import com.google.common.collect.MapMaker;
import dev.langchain4j.agent.tool.ToolExecutionRequest;
import dev.langchain4j.agent.tool.ToolSpecification;
import dev.langchain4j.data.message.AiMessage;
import dev.langchain4j.data.message.ToolExecutionResultMessage;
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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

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
      Optional<CallOrigin> origin,
      AtomicBoolean used) {}

  /** Keyed by identity. The request is all that LangChain4j passes from a model to a tool. */
  private static final Map<ToolExecutionRequest, Place> PLACES =
      new MapMaker().weakKeys().makeMap();

  /** The id of the thread that created each recorded tool, also keyed by identity. */
  private static final Map<ToolSpecification, Long> CREATORS = new MapMaker().weakKeys().makeMap();

  private static final ThreadLocal<WeakReference<ToolExecutionRequest>> LAST_TOOL =
      ThreadLocal.withInitial(() -> new WeakReference<>(null));

  /** For each scope, the identity of the tool list that numbers the keys with each prefix. */
  private static final Map<Object, Map<String, Object>> OWNERS =
      new MapMaker().weakKeys().makeMap();

  private final Object identity = new Object();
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

  boolean hasSharedTools(ChatRequest request) {
    long thread = Thread.currentThread().threadId();
    boolean branch = run instanceof LiveRun live && !live.isOnOwnThread();
    return request.toolSpecifications().stream()
        .map(CREATORS::get)
        .anyMatch(owner -> owner != null && (branch || owner != thread));
  }

  /** Whether a recorded response has made this request, and no tool has run it yet. */
  static boolean isOutstanding(ToolExecutionRequest request) {
    Place place = PLACES.get(request);
    return place != null && !place.used().get();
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
              origin,
              new AtomicBoolean()));
      copies.add(copy);
    }
    return message.toBuilder().toolExecutionRequests(copies).build();
  }

  synchronized int next(String name) {
    return reserve(name, 1);
  }

  /**
   * Runs work in the step or tool in which the model made the request, so that its keys do not
   * depend on the thread that an executor chooses. An older client's response keeps its keys.
   */
  <T> T inScopeOf(ToolExecutionRequest request, boolean byAiService, Supplier<T> work) {
    Place place = PLACES.get(request);
    if (place == null
        || place.origin().isEmpty()
        || (!byAiService && place.threadId() == Thread.currentThread().threadId())
        || !(run instanceof LiveRun live)) {
      return work.get();
    }
    Object scope = place.scope().get();
    try {
      return scope == null ? work.get() : live.within(scope, work);
    } finally {
      LAST_TOOL.set(new WeakReference<>(request));
    }
  }

  /** The same for an asynchronous service, which continues on the thread of its last tool. */
  <T> T continuing(ChatRequest request, Supplier<T> work) {
    // A chat memory may return copies of the tool requests, which have no place.
    ToolExecutionRequest last = LAST_TOOL.get().get();
    return request.messages().reversed().stream()
        .dropWhile(ToolExecutionResultMessage.class::isInstance)
        .limit(1)
        .filter(AiMessage.class::isInstance)
        .flatMap(message -> ((AiMessage) message).toolExecutionRequests().stream())
        .map(tool -> !PLACES.containsKey(tool) && tool.equals(last) ? last : tool)
        .filter(PLACES::containsKey)
        .findFirst()
        .map(tool -> inScopeOf(tool, true, work))
        .orElseGet(work);
  }

  synchronized String next(String prefix, ToolExecutionRequest request, boolean byAiService) {
    Place place = PLACES.get(request);
    if (place == null || place.used().getAndSet(true) || (!byAiService && isInOrder(place))) {
      return String.valueOf(next(request.name()));
    }
    Optional<CallOrigin> origin = place.origin().filter(own -> own.sharedTools() || !claim(prefix));
    if (origin.isPresent()) {
      return origin.get().id() + '-' + (place.index() + 1);
    }
    claim(prefix);
    int first =
        firstNumbers.computeIfAbsent(
            List.of(scope(), place.response()), unseen -> reserve(request.name(), place.count()));
    return String.valueOf(first + place.index());
  }

  /**
   * A program that runs tools itself may wrap them in effects, which count their own calls. Older
   * clients counted in this way on the thread that asked the model.
   */
  private boolean isInOrder(Place place) {
    return place.origin().isPresent()
        ? !place.scope().refersTo(scope())
        : place.threadId() == Thread.currentThread().threadId();
  }

  private boolean claim(String prefix) {
    return OWNERS
        .computeIfAbsent(scope(), unseen -> new ConcurrentHashMap<>())
        .computeIfAbsent(prefix, unseen -> identity)
        .equals(identity);
  }

  private int reserve(String name, int count) {
    return counts.merge(List.of(scope(), name), count, Integer::sum) - count + 1;
  }

  Object scope() {
    return run instanceof LiveRun live ? live.scopeIdentity() : run;
  }
}
