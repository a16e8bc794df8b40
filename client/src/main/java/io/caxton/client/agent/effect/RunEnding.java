package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.v1.Continuation;
import io.caxton.v1.FailedEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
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

  /** The recorded failure that caused this exception, and those that no model has read. */
  public List<FailedEntry> failedEntries(Throwable thrown) {
    return Stream.concat(raised(thrown).stream(), live.outages.unread().stream())
        .limit(CAUSES_MAX)
        .toList();
  }

  List<FailedEntry> raised(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .filter(OperationFailed.class::isInstance)
        .limit(1)
        .flatMap(failed -> named(failed).stream())
        .map(
            key ->
                FailedEntry.newBuilder()
                    .setKey(key)
                    .setSeen(failuresRead.getOrDefault(key, 0))
                    .build())
        .toList();
  }

  /** The key with which the message of a recorded failure begins. */
  Optional<String> named(Throwable failed) {
    return Optional.of(KEY.matcher(String.valueOf(failed.getMessage())))
        .filter(Matcher::lookingAt)
        .map(key -> key.group(1));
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
