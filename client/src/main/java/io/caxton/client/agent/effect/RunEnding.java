package io.caxton.client.agent.effect;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.v1.Continuation;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the cluster is told about the end of a handler, besides its result or message. */
public final class RunEnding {
  private static final Pattern KEY =
      Pattern.compile(
          "(?:step '|effect '|child run [0-9a-fx]+/)([A-Za-z0-9._:/-]{1,128})'? failed");
  private static final int CAUSES_MAX = 100;

  private final Invocation live;
  private final Map<String, Integer> failuresRead = new ConcurrentHashMap<>();
  private final ListMultimap<UUID, String> unanswered =
      Multimaps.synchronizedListMultimap(ArrayListMultimap.create());
  private final Map<List<Object>, Map.Entry<UUID, String>> handling = new ConcurrentHashMap<>();
  private final Map<String, String> readers = new ConcurrentHashMap<>();
  private volatile Optional<Function<Object, ByteString>> inputs = Optional.empty();
  private volatile Optional<ByteString> nextInput = Optional.empty();
  private volatile Optional<Continuation> continuation = Optional.empty();

  RunEnding(Invocation live) {
    this.live = live;
  }

  /** The handler may read the failure of a started operation long after it was recorded. */
  public void failureRead(String key) {
    failuresRead.putIfAbsent(key, position());
  }

  /** A tool has met an outage, which the conversation may report to its model. */
  public void toolFailed(UUID conversation, OperationFailed failure) {
    for (FailedEntry entry : raised(failure)) {
      unanswered.put(conversation, entry.getKey());
      handling.put(place(), Map.entry(conversation, entry.getKey()));
    }
  }

  /** An operation of a tool's error handler may be a fallback, so the tool must not run again. */
  void operationBegins(EntryKind kind) {
    if (handling.isEmpty()
        || kind == EntryKind.ENTRY_KIND_VALUE
        || kind == EntryKind.ENTRY_KIND_SLEEP) {
      return;
    }
    Map.Entry<UUID, String> tool = handling.remove(place());
    if (tool != null) {
      unanswered.remove(tool.getKey(), tool.getValue());
    }
  }

  /** A model's next tool begins, so an error handler on this thread has returned. */
  public void toolBegins() {
    handling.remove(place());
  }

  private void continues(UUID conversation) {
    if (!handling.isEmpty()) {
      handling.computeIfPresent(
          place(), (unused, tool) -> tool.getKey().equals(conversation) ? null : tool);
    }
  }

  private List<Object> place() {
    return List.of(Thread.currentThread(), live.scope());
  }

  /** Lets a resume repeat those tools, unless it keeps the outcome of this model call. */
  public <T> T answering(UUID conversation, String key, Supplier<T> modelCall) {
    continues(conversation);
    List<String> tools = List.copyOf(unanswered.get(conversation));
    tools.forEach(tool -> readers.put(tool, live.keySpace().prefix + Keys.escape(key)));
    T response = modelCall.get();
    unanswered.removeAll(conversation).forEach(readers::remove);
    return response;
  }

  /** The recorded failure that caused this exception, and those that no model has read. */
  public List<FailedEntry> failedEntries(Throwable thrown) {
    Stream<FailedEntry> unread =
        readers.entrySet().stream()
            .map(
                tool ->
                    FailedEntry.newBuilder()
                        .setKey(tool.getKey())
                        .setUnread(true)
                        .setReader(tool.getValue())
                        .build());
    return Stream.concat(raised(thrown).stream(), unread).limit(CAUSES_MAX).toList();
  }

  private List<FailedEntry> raised(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .filter(OperationFailed.class::isInstance)
        .limit(1)
        .map(failed -> KEY.matcher(String.valueOf(failed.getMessage())))
        .filter(Matcher::lookingAt)
        .map(
            key ->
                FailedEntry.newBuilder()
                    .setKey(key.group(1))
                    .setSeen(failuresRead.getOrDefault(key.group(1), 0))
                    .build())
        .toList();
  }

  public void allowContinuation(Function<Object, ByteString> encoder) {
    inputs = Optional.of(encoder);
  }

  public void continueWith(Object input) {
    if (inputs.isEmpty() || nextInput.isPresent() || !live.scope().isRoot()) {
      throw live.fail(
          new FinalFailure(
              "only the handler of a workflow or keyed agent can continue as new; use 'return"
                  + " run.continueAsNew(input)'"),
          live.scope());
    }
    live.load();
    nextInput = Optional.of(inputs.get().apply(input));
  }

  /** Returns the next input, if the run continues. */
  public Optional<ByteString> returned(Object result) {
    if (nextInput.isPresent() && result != null) {
      throw new FinalFailure("the handler must return the result of run.continueAsNew");
    }
    continuation = nextInput.map(input -> Continuation.newBuilder().setSeen(position()).build());
    return nextInput;
  }

  public Optional<Continuation> continuation() {
    return continuation;
  }

  private int position() {
    synchronized (live.lock) {
      return Math.max(live.root.queue().position, live.root.queue().lastSignal);
    }
  }
}
