package io.caxton.server.grpc;

import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.Writes;
import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.frame.Priority;
import io.caxton.state.result.Refusals;
import io.caxton.state.run.ErasurePlan;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.Command;
import io.caxton.v1.Conversation;
import io.caxton.v1.ErasedItem;
import io.caxton.v1.ErasureReport;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Deletes the remains of erased tasks after the last page of the selection, or counts them for a
 * preview. If that takes long, the caller gets a page token with which it waits again.
 */
final class Erasures {
  private static final String TOKEN_PREFIX = "erasing-";

  /** Less than the time after which the SDKs send a call again. */
  private static final long WAIT_MILLIS = 1_000;

  /** A preview stops if its caller has not asked for this long. */
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int ITEMS_MAX = 1_000;

  /** A round may have to wait for a sweep. */
  private static final Executor NEXT_ROUND =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

  private static final Executor EXPIRY = CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private record Key(String fleet, TaskFilter filter, boolean preview, String token) {}

  /** Previews or erases a page of the tasks that match the filter. */
  interface Selection {
    CompletableFuture<ChangeTasksResponse> page(
        ChangeTasksRequest request, CompletableFuture<Void> gone);
  }

  private record Work(CompletableFuture<ChangeTasksResponse> result, AtomicLong askedNanos) {}

  private final Reads reads;
  private final Writes writes;
  private final Map<Key, Work> running = new ConcurrentHashMap<>();

  Erasures(Reads reads, Writes writes) {
    this.reads = reads;
    this.writes = writes;
  }

  CompletableFuture<ChangeTasksResponse> page(
      ChangeTasksRequest request,
      String identity,
      Selection selection,
      CompletableFuture<Void> gone) {
    String token = request.getPage().getToken();
    Function<AtomicLong, CompletableFuture<ChangeTasksResponse>> start =
        asked ->
            request.getPreview()
                ? preview(request, selection, asked)
                : new Job(request, identity).round();
    if (token.startsWith(TOKEN_PREFIX)) {
      return await(request, start, token);
    }
    if (request.getPreview()) {
      return token.isEmpty()
          ? await(request, start, TOKEN_PREFIX + UUID.randomUUID())
          : selection.page(request, gone);
    }
    return selection
        .page(request, gone)
        .thenCompose(
            page ->
                page.getNextPageToken().isEmpty()
                    ? await(request, start, token(page))
                        .thenApply(rest -> page.toBuilder().mergeFrom(rest).build())
                    : CompletableFuture.completedFuture(page));
  }

  /** A repeated call joins the work that its first try began, so that its counts are complete. */
  private static String token(ChangeTasksResponse last) {
    return TOKEN_PREFIX
        + (last.hasApplied()
            ? Long.toString(last.getApplied().getPosition())
            : UUID.randomUUID().toString());
  }

  private CompletableFuture<ChangeTasksResponse> preview(
      ChangeTasksRequest request, Selection selection, AtomicLong askedNanos) {
    ChangeTasksRequest first =
        request.toBuilder().setPage(request.getPage().toBuilder().clearToken()).build();
    Runnable stopIfAbandoned =
        () -> {
          if (System.nanoTime() - askedNanos.get() > ABANDONED_NANOS) {
            throw new CancellationException();
          }
        };
    return selection
        .page(first, new CompletableFuture<>())
        .thenCompose(
            page ->
                reads.scan(
                    ReadOptions.getDefaultInstance(),
                    (state, info) ->
                        page.toBuilder().setErasure(count(state, request, stopIfAbandoned)).build(),
                    new CompletableFuture<>()));
  }

  private static ErasureReport count(State state, ChangeTasksRequest request, Runnable eachRow) {
    return ErasurePlan.preview(
        state,
        request,
        () -> ChangeableTasks.list(state, request, Keyed.START).map(Keyed::item),
        eachRow);
  }

  /**
   * The tombstones are replicated, so a token from an earlier leader just starts the work again.
   */
  private CompletableFuture<ChangeTasksResponse> await(
      ChangeTasksRequest request,
      Function<AtomicLong, CompletableFuture<ChangeTasksResponse>> start,
      String token) {
    Key key = new Key(request.getFleet(), request.getFilter(), request.getPreview(), token);
    ChangeTasksResponse unfinished =
        ChangeTasksResponse.newBuilder().setNextPageToken(token).build();
    AtomicLong now = new AtomicLong(System.nanoTime());
    Work work =
        running.computeIfAbsent(
            key,
            unused ->
                new Work(
                    start
                        .apply(now)
                        .whenComplete((done, failure) -> EXPIRY.execute(() -> running.remove(key))),
                    now));
    work.askedNanos().set(System.nanoTime());
    return work.result()
        .copy()
        .completeOnTimeout(unfinished, WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure -> {
              running.keySet().remove(key);
              if (request.getPreview()) {
                // A caller that returns to an abandoned preview starts it again.
                return failure.getCause() instanceof CancellationException
                    ? CompletableFuture.completedFuture(unfinished)
                    : CompletableFuture.failedFuture(failure);
              }
              // An error would deny that this call has erased its page. The next call reports it.
              return token.equals(request.getPage().getToken())
                  ? CompletableFuture.failedFuture(failure)
                  : CompletableFuture.completedFuture(unfinished);
            });
  }

  /** Continues when its caller has gone. Its steps run one after another. */
  private final class Job {
    private final ChangeTasksRequest request;
    private final String identity;
    private final ErasureReport.Builder report = ErasureReport.newBuilder();
    private final Set<String> keptBy = new TreeSet<>();
    private List<Conversation> heldUp = List.of();
    private long position;
    private List<Long> erasures = List.of();

    Job(ChangeTasksRequest request, String identity) {
      this.request = request;
      this.identity = identity;
    }

    CompletableFuture<ChangeTasksResponse> round() {
      return reads
          .scan(
              ReadOptions.getDefaultInstance(),
              (state, info) -> plan(state),
              new CompletableFuture<>())
          .thenCompose(
              items ->
                  items.isEmpty()
                      ? CompletableFuture.completedFuture(response())
                      : delete(items).thenComposeAsync(deleted -> round(), NEXT_ROUND));
    }

    private List<ErasedItem> plan(State state) {
      ErasurePlan plan = ErasurePlan.next(state, request);
      List<ErasedItem> items = plan.items();
      position = state.position();
      erasures = plan.erasures();
      keptBy.addAll(plan.keptBy());
      heldUp =
          OutcomeErasure.heldUp(state, request.getFleet(), ErasurePlan.id(request.getFilter()));
      report.setQuestions(
          report.getQuestions() + items.stream().filter(ErasedItem::hasQuestionId).count());
      return items;
    }

    private CompletableFuture<Void> delete(List<ErasedItem> items) {
      if (items.isEmpty()) {
        return CompletableFuture.completedFuture(null);
      }
      ChangeFoundTasks.Builder found =
          ChangeFoundTasks.newBuilder()
              .setFleet(request.getFleet())
              .setChange(TaskChange.TASK_CHANGE_ERASE)
              .setFoundPosition(position)
              .addAllErasures(erasures)
              .addAllRemains(items.subList(0, Math.min(ITEMS_MAX, items.size())));
      return writes
          .proposeAdmitted(
              Command.newBuilder().setIdentity(identity).setChangeFoundTasks(found).build(),
              Priority.ORDINARY)
          .thenComposeAsync(
              result -> {
                ChangedTasks done = result.reply().getChangeFoundTasks();
                report.setRelatedTasks(report.getRelatedTasks() + done.getChanged());
                report.setDocuments(report.getDocuments() + done.getErasedDocuments());
                return delete(items.subList(done.getProcessed(), items.size()));
              });
    }

    private ChangeTasksResponse response() {
      keptBy.stream().limit(ErasurePlan.PARENTS_MAX).forEach(report::addKeptBy);
      ChangeTasksResponse.Builder response = ChangeTasksResponse.newBuilder().setErasure(report);
      for (Conversation row : heldUp) {
        response
            .addRefusedBuilder()
            .setTaskId(row.getId())
            .setRefusal(
                Refusals.inUse(
                    "conversation",
                    row.getId(),
                    "still stores an erased outcome in or behind its unacknowledged message "
                        + row.getFirstSeq()
                        + "; let the agent handle its messages, drop its dead letters, and erase"
                        + " again"));
      }
      return response.build();
    }
  }
}
