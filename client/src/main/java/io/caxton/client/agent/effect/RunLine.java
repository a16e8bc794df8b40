package io.caxton.client.agent.effect;

import com.google.common.util.concurrent.Uninterruptibles;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.store.References;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetGroupResponse;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import io.caxton.v1.HeldGrant;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListEffectsResponse;
import io.caxton.v1.Page;
import io.caxton.v1.Part;
import io.caxton.v1.Question;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.TaskOutcome;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** How the runs of one instance of an agent reach the cluster. */
public final class RunLine implements RunLog {
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int PAGE_SIZE = 1_000;
  private static final long LATE_MILLIS = 600_000;
  private static final long REPORTS_MILLIS = 5_000;
  private final BooleanSupplier clientClosed;

  private final Fleet fleet;
  private final long epoch;
  private final AdvanceRunsRequest header;
  private final OlderCluster olderCluster;
  private final Set<CompletableFuture<Void>> reports = ConcurrentHashMap.newKeySet();
  private volatile boolean older;
  private final Function<RunItem, CompletableFuture<RunResult>> recorder;
  private final Predicate<CaxtonException> worthAnotherTry;

  public RunLine(
      Fleet fleet,
      AgentEpoch agent,
      Predicate<CaxtonException> worthAnotherTry,
      BooleanSupplier clientClosed) {
    this.clientClosed = clientClosed;
    this.fleet = fleet;
    epoch = agent.epoch();
    this.worthAnotherTry = worthAnotherTry;
    recorder = fleet.runs().recorder(agent.agentId(), agent.epoch());
    header = AdvanceRunsRequest.newBuilder().setAgentId(agent.agentId()).setEpoch(epoch).build();
    // One item of a newer level would have a whole batch rejected.
    var separate = fleet.runs().recorder(agent.agentId(), epoch);
    olderCluster =
        new OlderCluster(item -> patiently(() -> CaxtonException.join(separate.apply(item))));
  }

  @Override
  public References references() {
    return fleet.references();
  }

  @Override
  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
  public RunResult record(RunItem item) {
    if (item.hasMessage() || !(item.hasStep() || item.hasEnd() || item.hasPart())) {
      return send(item);
    }
    CompletableFuture<Void> report = new CompletableFuture<>();
    reports.add(report);
    try {
      return send(item);
    } catch (CaxtonException rejected) {
      if (rejected.reason() != ErrorReason.INVALID_ARGUMENT) {
        sendLate(item);
      }
      throw rejected;
    } finally {
      reports.remove(report);
      report.complete(null);
    }
  }

  private RunResult send(RunItem item) {
    try {
      RunResult result = patiently(() -> CaxtonException.join(recorder.apply(item)));
      if (older && (item.hasOrigin() || item.hasAwaits())) {
        older = false;
      }
      return result;
    } catch (CaxtonException rejected) {
      requireUnsupported(rejected);
      if (!older) {
        older = true;
        Invocation.LOG.log(
            Level.WARNING,
            "agent "
                + header.getAgentId()
                + " cannot cache waiting runs or record the order of their outcomes until the"
                + " cluster is at feature level 12. Upgrade all servers");
      }
      return olderCluster.record(item);
    }
  }

  private static void requireUnsupported(CaxtonException rejected) {
    if (rejected.reason() != ErrorReason.UNSUPPORTED) {
      throw rejected;
    }
  }

  @Override
  public boolean isOlder() {
    return older;
  }

  /** Offers the result of a call that finished although the lease has ended. */
  private void sendLate(RunItem item) {
    long end = Threads.millis() + LATE_MILLIS;
    while (Threads.millis() < end && !clientClosed.getAsBoolean()) {
      try {
        CaxtonException.join(
            fleet.runs().advance(header.toBuilder().setLate(true).addItems(item).build()));
        return;
      } catch (CaxtonException failure) {
        if (!Classifier.isTransient(failure)) {
          return;
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(PAUSE_NANOS));
      }
    }
  }

  /** A new grant would make the cluster reject the results that are still on their way. */
  public void awaitReports() {
    Threads.await(
        REPORTS_MILLIS,
        () -> {},
        CompletableFuture.allOf(reports.toArray(CompletableFuture<?>[]::new)));
  }

  /** Lets any agent claim a run that was offered to this one. The offer also expires. */
  public void decline(HeldGrant run) {
    var unused =
        recorder.apply(
            RunItem.newBuilder()
                .setTaskId(run.getTaskId())
                .setFence(run.getFence())
                .setToken(Journal.newToken())
                .setResume(ResumeRun.getDefaultInstance())
                .build());
  }

  @Override
  public List<RunResult> recordInOrder(List<RunItem> items) {
    AdvanceRunsRequest request = header.toBuilder().addAllItems(items).build();
    try {
      return patiently(() -> CaxtonException.join(fleet.runs().advance(request)))
          .getResultsList()
          .stream()
          .takeWhile(result -> !result.hasRefusal())
          .toList();
    } catch (CaxtonException rejected) {
      return List.of();
    }
  }

  @Override
  public List<Part> parts(String taskId, long count) {
    return patiently(
        () -> {
          List<Part> parts = new ArrayList<>();
          CompletableFuture<Void> enough = new CompletableFuture<>();
          CompletableFuture<Void> stream =
              fleet
                  .runs()
                  .follow(
                      ReadPartsRequest.newBuilder().setTaskId(taskId).build(),
                      part -> {
                        if (parts.size() < count && parts.add(part) && parts.size() == count) {
                          enough.complete(null);
                        }
                      });
          CaxtonException.join(CompletableFuture.anyOf(enough, stream));
          stream.cancel(false);
          return parts;
        });
  }

  @Override
  public int attemptsMax(String taskId) {
    GetRunRequest request =
        GetRunRequest.newBuilder()
            .setTaskId(taskId)
            .setResultBytesMax(1)
            .setPage(Page.newBuilder().setSize(1))
            .build();
    return older
        ? 0
        : patiently(() -> CaxtonException.join(fleet.runs().get(request)))
            .getRun()
            .getAttemptsMax();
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
    Question question = patiently(() -> CaxtonException.join(fleet.questions().get(id)));
    new Envelopes(references().codec())
        .require(RecordedEffect.newBuilder().setQuestion(question).build());
    return question;
  }

  private List<RecordedEffect> effects(String runId) {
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
  public GetRunResponse entries(String runId, List<String> keys) {
    GetRunRequest request =
        GetRunRequest.newBuilder()
            .setRunId(runId)
            .addAllKeys(keys)
            .setPage(Page.newBuilder().setSize(PAGE_SIZE))
            .build();
    try {
      return patiently(() -> CaxtonException.join(fleet.runs().getAll(request)));
    } catch (CaxtonException rejected) {
      requireUnsupported(rejected);
      return GetRunResponse.newBuilder()
          .addAllEntries(
              effects(runId).stream()
                  .filter(effect -> keys.isEmpty() || keys.contains(effect.getKey()))
                  .toList())
          .build();
    }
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
