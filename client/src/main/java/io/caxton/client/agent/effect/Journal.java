package io.caxton.client.agent.effect;

import com.google.common.collect.Lists;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Reads and writes a run's entries under the grant that its invocation currently has. */
final class Journal {
  private static final int KEYS_MAX = 1_000;
  private static final int MESSAGE_ATTEMPTS = 5;

  final RunLog log;
  volatile RunItem subject;
  volatile boolean paused;

  /**
   * Incomplete from the moment that a cached suspension is sent until the run has a grant again.
   */
  volatile CompletableFuture<Void> held = CompletableFuture.completedFuture(null);

  private final History history;

  Journal(RunLog log, RunItem.Builder subject, History history) {
    this.log = log;
    this.subject = subject.setToken(newToken()).build();
    this.history = history;
  }

  static long newToken() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }

  RunItem addressed(RunItem item) {
    return subject.toBuilder().mergeFrom(item).build();
  }

  RunResult send(RunItem.Builder item) {
    return noted(log.record(addressed(item.build())));
  }

  List<RunResult> sendInOrder(List<RunItem> items) {
    return log.recordInOrder(items.stream().map(this::addressed).toList()).stream()
        .map(this::noted)
        .toList();
  }

  private RunResult noted(RunResult result) {
    paused = result.getPaused();
    if (!result.getRunId().isEmpty()) {
      history.runId = result.getRunId();
    }
    return result;
  }

  GetRunResponse readAll() {
    if (subject.hasMessage() && subject.getFence() > 1) {
      // Only a write tells the run id of a redelivered message.
      send(RunItem.newBuilder().setAwaits(AwaitOutcomes.getDefaultInstance()));
    }
    return history.runId.isEmpty()
        ? GetRunResponse.getDefaultInstance()
        : log.entries(history.runId, List.of());
  }

  List<RecordedEffect> read(List<String> keys) {
    return Lists.partition(keys, KEYS_MAX).stream()
        .flatMap(some -> log.entries(history.runId, some).getEntriesList().stream())
        .toList();
  }

  int attemptsMax() {
    return subject.hasMessage() ? MESSAGE_ATTEMPTS : log.attemptsMax(subject.getTaskId());
  }
}
