package io.caxton.client.agent.effect;

import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.OperationFailed;
import io.caxton.v1.EntryKind;
import io.caxton.v1.RecordedEffect;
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

  /** Builds the exception of a failed effect. An adapter restores the cause itself. */
  EffectFailed failed(RecordedEffect entry, EffectCall<?> call) {
    OperationFailed.Details details = Results.details(entry);
    if (!(call instanceof AdapterCall adapter) || !details.traceback().isEmpty()) {
      return new EffectFailed(entry.getKey(), entry.getFailure(), details);
    }
    EffectFailed failure =
        new EffectFailed(
            entry.getKey(),
            entry.getFailure(),
            new OperationFailed.Details(
                details.type(),
                details.status(),
                details.traceback(),
                adapter.decodeFailure(entry.getResult()).orElse(null)));
    failures.push(failure);
    return failure;
  }

  /** A model that was told of the failure may have repeated the operation under another key. */
  static boolean hasReacted(Invocation live, RecordedEffect failed, AdapterCall adapter) {
    return live.journal.log.entries(live.history.runId, List.of()).getEntriesList().stream()
        .filter(
            later ->
                History.isDone(later)
                    && later.getKind() == EntryKind.ENTRY_KIND_EFFECT
                    && later.getBegunPosition() > failed.getEndedPosition()
                    && mayKnow(later, failed, adapter))
        .anyMatch(later -> adapter.reactsToFailure(live.references().load(later.getResult())));
  }

  /** Among concurrent calls, only the model that requested a tool is told of its failure. */
  private static boolean mayKnow(RecordedEffect later, RecordedEffect failed, AdapterCall adapter) {
    String scope = later.getKey().substring(0, later.getOrigin().getScopeLength());
    String model = withoutNumber(later.getKey());
    boolean sequential = later.getOrigin().getSite() == 0 && failed.getOrigin().getSite() == 0;
    boolean requested =
        !model.equals(withoutNumber(failed.getKey()))
            && adapter
                .predecessor()
                .filter(key -> model.equals(scope + withoutNumber(key)))
                .isPresent();
    return sequential || (requested && failed.getKey().startsWith(scope));
  }

  private static String withoutNumber(String key) {
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  /**
   * Discards the result that caused the exception, if there is one. Otherwise returns the failed
   * effect that the exception came from, because every further attempt would only replay it.
   */
  Optional<EffectFailed> handlerFailed(Throwable thrown, Consumer<String> discard) {
    List<Throwable> causes = new ArrayList<>(RetryRequests.causes(thrown));
    Optional<EffectFailed> origin =
        failures.stream()
            .filter(
                failure -> !Collections.disjoint(causes, RetryRequests.causes(failure.getCause())))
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
