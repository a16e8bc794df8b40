package io.caxton.client.agent.effect;

import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.FinalFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;

/** Traces a handler's exception back to the {@link AdapterCall} that caused it. */
final class AdapterOutcomes {
  private static final System.Logger LOG = System.getLogger(AdapterOutcomes.class.getName());

  private final Deque<Map.Entry<String, AdapterCall>> results = new ConcurrentLinkedDeque<>();
  private final Deque<EffectFailed> failures = new ConcurrentLinkedDeque<>();

  void returned(String key, AdapterCall call) {
    results.push(Map.entry(key, call));
  }

  void failed(EffectFailed failure) {
    failures.push(failure);
  }

  /**
   * Discards the result that caused the exception, if there is one. Otherwise returns the failed
   * effect that the exception came from, because every further attempt would only replay it.
   */
  Optional<EffectFailed> handlerFailed(Throwable thrown, Consumer<String> discard) {
    List<Throwable> causes = new ArrayList<>(Causes.of(thrown));
    Optional<EffectFailed> origin =
        failures.stream()
            .filter(failure -> !Collections.disjoint(causes, Causes.of(failure.getCause())))
            .findFirst();
    origin.ifPresent(failure -> causes.add(failure.getCause()));
    Optional<String> unusable =
        results.stream()
            .filter(result -> result.getValue().resultCaused(causes))
            .map(Map.Entry::getKey)
            .findFirst();
    if (unusable.isPresent()) {
      try {
        discard.accept(unusable.get());
        return Optional.empty();
      } catch (CaxtonException rejected) {
        LOG.log(
            System.Logger.Level.WARNING,
            "The result of effect '"
                + unusable.get()
                + "' could not be discarded and will be replayed: "
                + rejected.getMessage());
      }
    }
    return thrown instanceof FinalFailure ? Optional.empty() : origin;
  }
}
