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
    // The cluster notes an operator's --retry, which applies to that one failure.
    if (failed.getSettled().equals("retry requested after try " + failed.getTries())) {
      return false;
    }
    List<RecordedEffect> entries =
        live.journal.log.entries(live.history.runId, List.of()).getEntriesList();
    List<String> unordered =
        entries.stream()
            .filter(entry -> entry.getOrigin().getTurn() == 0 && !entry.getOrigin().getRepaired())
            .map(entry -> entry.getKey() + "/")
            .toList();
    // A sub-agent of another requested tool has not seen the failure.
    List<String> otherTools =
        entries.stream()
            .filter(entry -> entry.getOrigin().getPredetermined())
            .map(entry -> entry.getKey() + "/")
            .filter(tool -> !failed.getKey().startsWith(tool))
            .toList();
    return entries.stream()
        .filter(
            later ->
                History.isDone(later)
                    && later.getKind() == EntryKind.ENTRY_KIND_EFFECT
                    && later.getBegunPosition() > failed.getEndedPosition()
                    && clusterMayOverlook(later, failed, unordered)
                    && otherTools.stream().noneMatch(later.getKey()::startsWith))
        .anyMatch(later -> adapter.reactsToFailure(live.references().load(later.getResult())));
  }

  /**
   * The cluster keeps a handled failure unless an operator forces its retry. It overlooks reactions
   * below feature level 12, inside an unfinished step, and on a thread that a step or effect
   * started, which uses the handler's keys and may record no turn.
   */
  private static boolean clusterMayOverlook(
      RecordedEffect later, RecordedEffect failed, List<String> unordered) {
    String scope = failed.getKey().substring(0, failed.getOrigin().getScopeLength());
    boolean onThread =
        later.getOrigin().getScopeLength() == 0
            || unordered.stream().anyMatch(later.getKey()::startsWith);
    boolean inside = !scope.isEmpty() && (onThread || later.getKey().startsWith(scope));
    return !later.getOrigin().getRepaired()
        && (failed.getOutcome() == 0 || unordered.contains(failed.getKey() + "/") || inside);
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
