package io.caxton.client.agent.state;

import io.caxton.client.value.Decision;
import io.caxton.v1.Conflict;
import java.util.Optional;

/** Decides a conflict. It may be asked about one more than once; one decision counts. */
@FunctionalInterface
public interface ConflictHandler<S> {
  /** Empty leaves it to a person. It must not change the state. */
  Optional<Decision> decide(S state, Conflict conflict) throws Exception;
}
