package io.caxton.client.agent.life;

import com.google.protobuf.ByteString;
import io.caxton.v1.FailedEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** How a handler ended. */
public sealed interface HandlerOutcome {
  /** What the cluster has to be told. */
  sealed interface Told extends HandlerOutcome {}

  record Completed(ByteString result) implements Told {}

  /** Without a delay, the task's retry policy decides when the next attempt starts. */
  record Failed(
      String message,
      boolean last,
      Optional<Duration> delay,
      String traceback,
      List<FailedEntry> entries)
      implements Told {
    Failed(String message, boolean last) {
      this(message, last, Optional.empty(), "", List.of());
    }
  }

  /** The task goes back without a charge. */
  record GivenBack(String reason, Duration delay, boolean undecryptable) implements Told {
    public GivenBack(String reason) {
      this(reason, Duration.ZERO, false);
    }
  }

  /** The handler was stopped because its lease ran out, either by a timeout or by an outage. */
  record Expired() implements Told {}

  /** A suspension has released the task. */
  record Released(String reason) implements HandlerOutcome {}

  /** Completed as a part of a committed step: nothing is left to say. */
  record Settled() implements HandlerOutcome {}
}
