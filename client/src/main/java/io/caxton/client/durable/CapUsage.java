package io.caxton.client.durable;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.Budget;
import java.util.Optional;

/**
 * The totals of all runs that share the cap of run {@code runId}, and its open request for more.
 */
public record CapUsage(
    String unit,
    long limit,
    long spent,
    long reserved,
    String runId,
    Optional<AskedQuestion> question) {
  static CapUsage read(CaxtonClient client, Budget row) {
    return new CapUsage(
        row.getUnit(),
        row.getLimit(),
        row.getSpent(),
        row.getReserved(),
        row.getCap().getTaskId(),
        Optional.of(row.getCap().getQuestionId())
            .filter(id -> !id.isEmpty())
            .map(
                id -> new AskedQuestion(client, CaxtonException.join(client.questions().get(id)))));
  }
}
