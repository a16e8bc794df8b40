package io.caxton.client.agent.state;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks for a checkpoint when one of the two does. */
record EitherPolicy(CheckpointPolicy one, CheckpointPolicy other) implements CheckpointPolicy {
  @Override
  public boolean due(Progress since) {
    return one.due(since) || other.due(since);
  }

  @Override
  public Optional<Duration> objective() {
    return Stream.concat(one.objective().stream(), other.objective().stream())
        .min(Comparator.naturalOrder());
  }
}
