package io.caxton.client.agent.effect;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.store.References;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetGroupResponse;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.Page;
import io.caxton.v1.Question;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.TaskOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** How the runs of one instance of an agent reach the cluster. */
public final class RunLine implements RunLog {
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int PAGE_SIZE = 1_000;

  private final Fleet fleet;
  private final long epoch;
  private final Function<RunItem, CompletableFuture<RunResult>> recorder;
  private final Predicate<CaxtonException> worthAnotherTry;

  public RunLine(Fleet fleet, AgentEpoch agent, Predicate<CaxtonException> worthAnotherTry) {
    this.fleet = fleet;
    epoch = agent.epoch();
    this.worthAnotherTry = worthAnotherTry;
    recorder = fleet.runs().recorder(agent.agentId(), agent.epoch());
  }

  @Override
  public References references() {
    return fleet.references();
  }

  @Override
  public RunResult record(RunItem item) {
    return patiently(() -> CaxtonException.join(recorder.apply(item)));
  }

  @Override
  public void discard(RunItem holder, String key) {
    String subject =
        holder.hasMessage()
            ? holder.getMessage().getConversationId() + '#' + holder.getMessage().getSeq()
            : holder.getTaskId();
    CaxtonException.join(
        fleet
            .runs()
            .discard(
                DiscardEffectRequest.newBuilder()
                    .setSubject(subject)
                    .setKey(key)
                    .setFence(holder.hasMessage() ? epoch : holder.getFence())
                    .build()));
  }

  @Override
  public Question question(String id) {
    return patiently(() -> CaxtonException.join(fleet.questions().get(id)));
  }

  @Override
  public List<RecordedEffect> effects(String runId) {
    return all(
        page ->
            fleet
                .runs()
                .effects(ListEffectsRequest.newBuilder().setRunId(runId).setPage(page).build()),
        ListEffectsResponse::getEffectsList,
        ListEffectsResponse::getNextPageToken);
  }

  @Override
  public List<TaskOutcome> outcomes(String groupId) {
    return all(
        page ->
            fleet
                .groups()
                .get(GetGroupRequest.newBuilder().setGroupId(groupId).setPage(page).build()),
        GetGroupResponse::getOutcomesList,
        GetGroupResponse::getNextPageToken);
  }

  @Override
  public List<RecordedEffect> entries(String runId, List<String> keys) {
    return all(
        page ->
            fleet
                .runs()
                .get(
                    GetRunRequest.newBuilder()
                        .setRunId(runId)
                        .addAllKeys(keys)
                        .setPage(page)
                        .build()),
        GetRunResponse::getEntriesList,
        GetRunResponse::getNextPageToken);
  }

  private <R, T> List<T> all(
      Function<Page, CompletableFuture<R>> fetch,
      Function<R, List<T>> items,
      Function<R, String> token) {
    return patiently(
        () -> {
          List<T> all = new ArrayList<>();
          Page.Builder page = Page.newBuilder().setSize(PAGE_SIZE);
          do {
            R response = CaxtonException.join(fetch.apply(page.build()));
            all.addAll(items.apply(response));
            page.setToken(token.apply(response));
          } while (!page.getToken().isEmpty());
          return all;
        });
  }

  /** An interrupt is kept for later: a result that was paid for is not given up. */
  private <T> T patiently(Supplier<T> call) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return call.get();
        } catch (CaxtonException failure) {
          if (failure.reason() != ErrorReason.PAGE_EXPIRED && !worthAnotherTry.test(failure)) {
            throw failure;
          }
          interrupted |= Thread.interrupted();
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
