package io.caxton.client.durable;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.Tasks;
import io.caxton.client.agent.effect.Keys;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.Lives;
import io.caxton.client.codec.Codec;
import io.caxton.client.codec.UnreadablePayload;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.run.Budgets;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FailedAttempt;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.PreviewForkRequest;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RepairPreview;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TaskState;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reference to a run, usable from any process and thread. Calls block, and throw {@link
 * CaxtonException} if the cluster rejects them.
 */
public final class RunHandle<O> {
  private static final Duration AWAIT_MAX = Duration.ofMinutes(1);
  private static final long PAUSE_MILLIS_MAX = 1_000;

  private final CaxtonClient client;
  private final String id;
  private final Codec codec;
  private final Type outputType;

  RunHandle(CaxtonClient client, String id, Codec codec, Type outputType) {
    this.client = client;
    this.id = id;
    this.codec = codec;
    this.outputType = outputType;
  }

  /** The id of the run's task, as the CLI and the console show it. */
  public String id() {
    return id;
  }

  /**
   * Waits for the result without a time limit, through elections and outages.
   *
   * @throws RunFailed if the run failed permanently
   * @throws RunCancelled if the run was cancelled
   * @throws CancellationException if this thread is interrupted; the run continues
   */
  public O result() {
    return outcome(awaitEnd(Long.MAX_VALUE).orElseThrow());
  }

  /** Like {@link #result()}, with a limit on the wait. The run continues after a timeout. */
  public O result(Duration timeout) throws TimeoutException {
    return outcome(
        awaitEnd(TimeUnit.NANOSECONDS.convert(timeout))
            .orElseThrow(() -> timedOut("has not ended", timeout)));
  }

  /** Whether the run has completed, failed or been cancelled. */
  public boolean isDone() {
    return Tasks.ended(latest());
  }

  /** Sends a signal without a payload. */
  public void signal(String name) {
    signal(name, null, "");
  }

  /**
   * Sends a signal, which is buffered until the run waits for it. Fails with TASK_FINISHED if the
   * run has ended.
   */
  public void signal(String name, Object payload) {
    signal(name, payload, "");
  }

  /**
   * Sends a signal once for each {@code signalId}, such as a webhook's event id. Returns false for
   * a duplicate.
   */
  public boolean signal(String name, Object payload, String signalId) {
    Signal.Builder signal =
        Signal.newBuilder()
            .setName(name)
            .setId(signalId)
            .setPayload(encode(payload, "signal '" + name + "'"));
    return onUnfinished(
        taskId -> CaxtonException.join(client.runs().signal(signal.setTaskId(taskId).build())));
  }

  /**
   * Cancels the run and its children, and starts its cleanups. Returns false if it had already
   * ended.
   */
  public boolean cancel() {
    try {
      return onUnfinished(taskId -> CaxtonException.join(client.tasks().cancel(taskId)))
          == TaskState.TASK_STATE_CANCELLED;
    } catch (CaxtonException rejected) {
      if (rejected.reason() != ErrorReason.TASK_FINISHED) {
        throw rejected;
      }
      return false;
    }
  }

  /**
   * Streams the run's output from its start. The future completes when the run ends; cancel it to
   * stop.
   */
  public CompletableFuture<Void> follow(OutputListener listener) {
    OutputFollower follower = new OutputFollower(listener);
    CompletableFuture<Void> stream =
        client
            .runs()
            .follow(
                ReadPartsRequest.newBuilder().setTaskId(latest().getId()).build(),
                follower::accept);
    CompletableFuture<Void> done = stream.thenRun(follower::ended);
    done.whenComplete((nothing, failure) -> stream.cancel(false));
    return done;
  }

  /** Holds the run after its calls in progress. Returns false if it is paused or has ended. */
  public boolean pause() {
    return change(ChangeTasksRequest.newBuilder().setChange(TaskChange.TASK_CHANGE_PAUSE))
            .getChanged()
        > 0;
  }

  /** Whether the run waits to be resumed. */
  public boolean isPaused() {
    return latest().hasPause();
  }

  /**
   * Continues a paused or failed run under its id, with its failed descendants. Returns false if it
   * was neither.
   *
   * @param retry the keys of failures to retry although later calls may depend on them
   * @throws IllegalStateException if the run must not be resumed, as when its parent has handled
   *     its failure
   */
  public boolean resume(String... retry) {
    return change(resumption(retry)).getChanged() > 0;
  }

  /** Lists what {@link #resume} would run again and which failures it would keep. */
  public RepairPreview previewResume(String... retry) {
    return change(resumption(retry).setPreview(true)).getTasksList().stream()
        .findFirst()
        .orElse(Task.getDefaultInstance())
        .getRepair();
  }

  private static ChangeTasksRequest.Builder resumption(String... retry) {
    return ChangeTasksRequest.newBuilder()
        .setChange(TaskChange.TASK_CHANGE_RESUME)
        .addAllRetryKeys(List.of(retry));
  }

  private ChangeTasksResponse change(ChangeTasksRequest.Builder request) {
    ChangeTasksResponse response =
        CaxtonException.join(
            client
                .tasks()
                .change(
                    request
                        .setFilter(TaskFilter.newBuilder().setTaskId(latest().getId()))
                        .build()));
    if (response.getRefusedCount() > 0) {
      throw new IllegalStateException(response.getRefused(0).getRefusal().getMessage());
    }
    return response;
  }

  /** Returns the entries in the order in which they were first recorded. */
  public List<HistoryEntry> history() {
    return entries(GetRunRequest.newBuilder()).map(HistoryEntry::of).toList();
  }

  /** Returns the spending caps of the run's ancestors, followed by its own. */
  public List<CapUsage> caps() {
    GetRunRequest.Builder request =
        GetRunRequest.newBuilder().setTaskId(latest().getId()).setResultBytesMax(1);
    request.getPageBuilder().setSize(1);
    return CaxtonException.join(client.runs().get(request.build())).getRun().getCapsList().stream()
        .map(row -> CapUsage.read(client, row))
        .toList();
  }

  /** Changes the limit of the run's nearest cap in this unit. Needs the admin role. */
  public void setCap(String unit, long limit) {
    PutBudgetRequest.Builder request =
        PutBudgetRequest.newBuilder().setLimit(Budgets.charge("", unit, limit));
    CaxtonException.join(client.budgets().put(request.setTaskId(latest().getId()).build()));
  }

  /** Waits until the run has asked the question or approval with this key. */
  public AskedQuestion awaitQuestion(String key, Duration timeout) throws TimeoutException {
    long begun = System.nanoTime();
    for (long millis = 10; ; millis = Math.min(2 * millis, PAUSE_MILLIS_MAX)) {
      Task task = latest();
      Optional<AskedQuestion> question = question(key);
      if (question.isPresent()) {
        return question.get();
      }
      if (Tasks.ended(task)) {
        outcome(task);
        throw new IllegalStateException("run " + id + " completed without asking '" + key + "'");
      }
      if (System.nanoTime() - begun >= TimeUnit.NANOSECONDS.convert(timeout)) {
        throw timedOut("has not asked '" + key + "'", timeout);
      }
      sleep(millis);
    }
  }

  /** Answers a question as the client's authenticated identity. */
  public void answer(String key, String answer) {
    answer(key, answer, "");
  }

  /** Answers a question that the run has already asked. An approval takes "yes" or "no". */
  public void answer(String key, String answer, String by) {
    question(key)
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "run "
                        + id
                        + " has not asked '"
                        + key
                        + "'. Check the key, or wait for the question with awaitQuestion"))
        .answer(answer, by);
  }

  /** Records that an effect with an unknown outcome did happen, with this result. */
  public void settle(String key, Object result, String by) {
    CaxtonException.join(
        client
            .runs()
            .settle(
                settlement(key, by)
                    .setResult(encode(result, "the result of '" + key + "'"))
                    .build()));
  }

  /**
   * Records that an effect with an unknown outcome did not happen, so that the run makes the call
   * again.
   */
  public void settleForRetry(String key, String by) {
    CaxtonException.join(client.runs().settle(settlement(key, by).setRetry(true).build()));
  }

  /** Lists what {@link #fork} would reuse and repeat, and changes nothing. */
  public ForkPreview previewFork(String fromKey) {
    Map<Boolean, List<HistoryEntry>> reused =
        CaxtonException.join(
                client
                    .runs()
                    .previewForkAll(
                        PreviewForkRequest.newBuilder()
                            .setTaskId(latest().getId())
                            .setFromKey(Keys.escape(fromKey))
                            .build()))
            .getEntriesList()
            .stream()
            .collect(
                Collectors.partitioningBy(
                    RecordedEffect::getReused,
                    Collectors.mapping(HistoryEntry::of, Collectors.toUnmodifiableList())));
    return new ForkPreview(reused.get(true), reused.get(false));
  }

  /**
   * Starts a copy of an ended run that reuses the results before {@code fromKey}. Effects from that
   * key on happen a second time.
   */
  public RunHandle<O> fork(String fromKey) {
    return fork(fromKey, "");
  }

  /** Forks under a chosen id, which makes the call safe to repeat. */
  public RunHandle<O> fork(String fromKey, String newId) {
    ForkRunRequest request =
        ForkRunRequest.newBuilder()
            .setTaskId(latest().getId())
            .setFromKey(Keys.escape(fromKey))
            .setNewTaskId(newId)
            .build();
    return new RunHandle<>(
        client, CaxtonException.join(client.runs().fork(request)).getTaskId(), codec, outputType);
  }

  private Optional<Task> awaitEnd(long nanos) {
    HeldKeys.ofThisThread(client).requireAwaitable(this::latest);
    long begun = System.nanoTime();
    String taskId = id;
    while (true) {
      long left = Math.max(0, nanos - (System.nanoTime() - begun));
      Optional<Task> ended =
          awaitOnce(taskId, Duration.ofNanos(Math.min(left, AWAIT_MAX.toNanos())))
              .filter(Tasks::ended);
      if (ended.isPresent() && !ended.get().getRedrivenTo().isEmpty()) {
        taskId = ended.get().getRedrivenTo();
      } else if (ended.isPresent() || System.nanoTime() - begun >= nanos) {
        return ended;
      }
    }
  }

  private Optional<Task> awaitOnce(String taskId, Duration wait) {
    try {
      return Optional.of(
          client
              .tasks()
              .await(taskId, wait)
              .get(wait.toMillis() + PAUSE_MILLIS_MAX, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      throw interrupted();
    } catch (TimeoutException outage) {
      return Optional.empty();
    } catch (ExecutionException e) {
      Throwables.throwIfInstanceOf(e.getCause(), UnreadablePayload.class);
      if (!(e.getCause() instanceof CaxtonException failure)) {
        throw new CompletionException(e.getCause());
      }
      if (client.isClosed() || (failure.definite() && !Lives.isForNow(failure.reason()))) {
        throw failure;
      }
      AgentLife.LOG.log(
          System.Logger.Level.WARNING, "still waiting for run " + id + ": " + failure.getMessage());
      sleep(PAUSE_MILLIS_MAX);
      return Optional.empty();
    }
  }

  private O outcome(Task task) {
    if (task.getState() == TaskState.TASK_STATE_CANCELLED) {
      throw new RunCancelled(task.getId());
    }
    if (task.getState() != TaskState.TASK_STATE_COMPLETED) {
      FailedAttempt last =
          task.getFailuresCount() == 0
              ? FailedAttempt.getDefaultInstance()
              : task.getFailuresList().getLast();
      new Envelopes(client.references().codec()).require(last.getMessageBytes());
      throw new RunFailed(
          task.getId(), last.getMessage().isEmpty() ? last.getCause() : last.getMessage());
    }
    // A client with a store has resolved a reference. Without one, load explains what is missing.
    ByteString result =
        client.references().aboveBytes().isPresent()
            ? task.getResult()
            : client.references().load(task.getResult());
    return Payloads.decode(codec, result, outputType, "the result of run " + id);
  }

  private Task latest() {
    Task task = task(id);
    while (!task.getRedrivenTo().isEmpty()) {
      task = task(task.getRedrivenTo());
    }
    return task;
  }

  private Task task(String taskId) {
    return CaxtonException.join(client.tasks().get(taskId, ReadOptions.getDefaultInstance()))
        .getTask();
  }

  private <T> T onUnfinished(Function<String, T> call) {
    try {
      return call.apply(id);
    } catch (CaxtonException rejected) {
      String redriven = rejected.reason() == ErrorReason.TASK_FINISHED ? latest().getId() : id;
      if (redriven.equals(id)) {
        throw rejected;
      }
      return call.apply(redriven);
    }
  }

  private Stream<RecordedEffect> entries(GetRunRequest.Builder request) {
    return CaxtonException.join(client.runs().getAll(request.setTaskId(latest().getId()).build()))
        .getEntriesList()
        .stream();
  }

  private Optional<AskedQuestion> question(String key) {
    String escaped = Keys.escape(key);
    GetRunRequest.Builder request = GetRunRequest.newBuilder();
    // A read by key omits the question about an effect with an unknown outcome.
    return entries(Keys.isHold(key) ? request.setResultBytesMax(1) : request.addKeys(escaped))
        .filter(entry -> entry.hasQuestion() && entry.getKey().equals(escaped))
        .findFirst()
        .map(entry -> new AskedQuestion(client, entry.getQuestion()))
        .or(() -> key.startsWith("cap:") ? capQuestion(key) : Optional.empty());
  }

  private Optional<AskedQuestion> capQuestion(String key) {
    return caps().stream()
        .filter(cap -> key.equals("cap:" + cap.unit()))
        .flatMap(cap -> cap.question().stream())
        .findFirst();
  }

  private SettleEffectRequest.Builder settlement(String key, String by) {
    return SettleEffectRequest.newBuilder()
        .setSubject(latest().getId())
        .setKey(Keys.escape(key))
        .setBy(by);
  }

  private ByteString encode(Object value, String what) {
    return Payloads.encode(codec, value, Payloads.typeOf(value), client.references(), what);
  }

  private TimeoutException timedOut(String what, Duration timeout) {
    return new TimeoutException(
        "run "
            + id
            + " "
            + what
            + " after "
            + timeout.toMillis()
            + " ms. To see why, run: caxton task explain "
            + id);
  }

  private void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private CancellationException interrupted() {
    Thread.currentThread().interrupt();
    return new CancellationException("interrupted while waiting for run " + id);
  }
}
