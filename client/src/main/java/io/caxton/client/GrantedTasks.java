package io.caxton.client;

import com.google.protobuf.ByteString;
import io.caxton.client.batch.Batcher;
import io.caxton.client.batch.CompletionCommits;
import io.caxton.client.batch.TaskBatches;
import io.caxton.client.call.Calls;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.Completion;
import io.caxton.v1.Continuation;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.Extension;
import io.caxton.v1.Grant;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.Release;
import io.caxton.v1.TaskState;
import io.caxton.v1.TasksGrpc;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The calls of one agent, in one epoch, on tasks granted to it. All carry the grant's fence. All
 * but claims are gathered with those of other threads that hold the same object.
 */
public final class GrantedTasks {
  private static final int PROGRESS_BYTES_MAX = 1 << 10;
  private static final Duration DELAY_MAX = Duration.ofDays(365);

  private final Calls calls;
  private final String fleet;
  private final AgentEpoch agent;
  private final Batcher<Completion, ?, ?, TaskState> completions;
  private final Batcher<io.caxton.v1.Failure, ?, ?, TaskState> failures;
  private final Batcher<Release, ?, ?, TaskState> releases;
  private final Batcher<Extension, ?, ?, Integer> extensions;
  private final CompletionCommits commits;

  GrantedTasks(Calls calls, String fleet, AgentEpoch agent) {
    this.calls = calls;
    this.fleet = fleet;
    this.agent = agent;
    commits = new CompletionCommits(calls, fleet, agent.agentId(), agent.epoch());
    completions = new Batcher<>(calls, TaskBatches.complete(fleet, agent.agentId(), agent.epoch()));
    failures = new Batcher<>(calls, TaskBatches.fail(fleet, agent.agentId(), agent.epoch()));
    releases = new Batcher<>(calls, TaskBatches.release(fleet, agent.agentId(), agent.epoch()));
    extensions = new Batcher<>(calls, TaskBatches.extend(fleet, agent.agentId(), agent.epoch()));
  }

  /** Takes up to so many ready tasks; waits up to this long for the first. */
  public CompletableFuture<ClaimTasksResponse> claim(
      int tasksMax, Duration wait, String... queues) {
    return claim(
        ClaimTasksRequest.newBuilder()
            .addAllQueues(List.of(queues))
            .setMaxTasks(tasksMax)
            .setWaitMillis(Math.clamp(wait.toMillis(), 0, Integer.MAX_VALUE))
            .build());
  }

  /** As the request says; call, fleet, agent and epoch are set by this call. */
  public CompletableFuture<ClaimTasksResponse> claim(ClaimTasksRequest request) {
    return calls.mutate(
        TasksGrpc.getClaimTasksMethod(),
        call ->
            request.toBuilder()
                .setCall(call)
                .setFleet(fleet)
                .setAgentId(agent.agentId())
                .setEpoch(agent.epoch())
                .build(),
        request.getWaitMillis() * 1_000_000L);
  }

  /**
   * Completes the task. Another state than COMPLETED: the grant was lost, and the task had its late
   * result parked.
   */
  public CompletableFuture<TaskState> complete(Grant grant, ByteString result) {
    return completions.offer(completion(grant, result));
  }

  /**
   * Completes the task and writes a document atomically. A late result is always rejected. If the
   * document's condition does not hold, the call fails with REVISION_MISMATCH and the task keeps
   * running.
   */
  public CompletableFuture<TaskState> complete(
      Grant grant, ByteString result, DocumentWrite document) {
    return commit(completion(grant, result), document);
  }

  /**
   * With a continuation, the task starts again with the result as its input. That requires feature
   * level 12.
   */
  public CompletableFuture<TaskState> complete(
      Grant grant,
      ByteString result,
      Optional<DocumentWrite> document,
      Optional<Continuation> continuation) {
    Completion plain = completion(grant, result);
    Completion completion =
        continuation.map(next -> plain.toBuilder().setContinuation(next).build()).orElse(plain);
    return document
        .map(write -> commit(completion, write))
        .orElseGet(() -> completions.offer(completion));
  }

  private CompletableFuture<TaskState> commit(Completion completion, DocumentWrite document) {
    DocumentWrite write = calls.references().slim(document);
    CompletableFuture<TaskState> state = new CompletableFuture<>();
    var unused =
        commits
            .shared(completion, write)
            .exceptionallyCompose(
                failure ->
                    mayConcernAnotherTask(failure)
                        ? commits.alone(completion, write)
                        : CompletableFuture.failedFuture(failure))
            .handle(
                (response, failure) ->
                    failure == null
                        ? state.complete(
                            completion.hasContinuation()
                                ? TaskState.TASK_STATE_PENDING
                                : TaskState.TASK_STATE_COMPLETED)
                        : state.completeExceptionally(
                            failure instanceof CompletionException ? failure.getCause() : failure));
    return state;
  }

  private static boolean mayConcernAnotherTask(Throwable failure) {
    return failure instanceof CaxtonException rejection
        && switch (rejection.reason()) {
          case INVALID_ARGUMENT, LEASE_LOST, TASK_FINISHED, NOT_FOUND, REVISION_MISMATCH -> true;
          default -> false;
        };
  }

  private Completion completion(Grant grant, ByteString result) {
    return Completion.newBuilder()
        .setTaskId(grant.getTaskId())
        .setFence(grant.getFence())
        .setResult(calls.references().slim(result))
        .build();
  }

  /**
   * The attempt failed: charged, and back to the queue after a backoff, or DEAD.
   *
   * @param last true: no further attempt
   */
  public CompletableFuture<TaskState> fail(Grant grant, String message, boolean last) {
    return failures.offer(
        io.caxton.v1.Failure.newBuilder()
            .setTaskId(grant.getTaskId())
            .setFence(grant.getFence())
            .setMessage(message)
            .setFinal(last)
            .build());
  }

  /**
   * Charges the attempt, and retries after this delay instead of the backoff. The task is DEAD if
   * this was its last attempt. Fails with UNSUPPORTED below feature level 8.
   *
   * @param delay from zero to 365 days
   */
  public CompletableFuture<TaskState> fail(Grant grant, String message, Duration delay) {
    return failures.offer(
        io.caxton.v1.Failure.newBuilder()
            .setTaskId(grant.getTaskId())
            .setFence(grant.getFence())
            .setMessage(message)
            // On the wire, zero asks for the backoff.
            .setDelayMillis(Math.max(1, delayMillis(delay)))
            .build());
  }

  /** Reports a failure with all its fields. A traceback requires feature level 12. */
  public CompletableFuture<TaskState> fail(io.caxton.v1.Failure failure) {
    return failures.offer(failure);
  }

  /**
   * Gives the task back without charging an attempt. It is not granted again before the delay has
   * passed. A positive delay fails with UNSUPPORTED below feature level 8.
   *
   * @param delay from zero to 365 days
   */
  public CompletableFuture<TaskState> release(Grant grant, Duration delay) {
    return release(grant, delay, false);
  }

  /** Also reports whether this agent cannot decrypt a value, which requires feature level 12. */
  public CompletableFuture<TaskState> release(Grant grant, Duration delay, boolean undecryptable) {
    return releases.offer(
        Release.newBuilder()
            .setTaskId(grant.getTaskId())
            .setFence(grant.getFence())
            .setDelayMillis(delayMillis(delay))
            .setUndecryptable(undecryptable)
            .build());
  }

  /** Gives the task back at once, without a charge. */
  public CompletableFuture<TaskState> release(Grant grant) {
    return releases.offer(
        Release.newBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence()).build());
  }

  /**
   * Extends the grant's lease; gives the lease in force in milliseconds, counted from when this was
   * called. Zero asks for as much as was granted.
   */
  public CompletableFuture<Integer> extend(Grant grant, Duration lease) {
    return extend(grant, lease, "");
  }

  /**
   * The same, and says how far the attempt is: shown with the task, and handed to the next attempt.
   *
   * @param progress at most 1 KiB; empty leaves what was said before
   */
  public CompletableFuture<Integer> extend(Grant grant, Duration lease, String progress) {
    int bytes = progress.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > PROGRESS_BYTES_MAX) {
      // Refused here, since the cluster would refuse all that travels with it.
      throw new IllegalArgumentException(
          "progress is " + bytes + " bytes long, at most " + PROGRESS_BYTES_MAX + " are allowed");
    }
    return extensions.offer(
        Extension.newBuilder()
            .setTaskId(grant.getTaskId())
            .setFence(grant.getFence())
            .setLeaseMillis(Math.clamp(lease.toMillis(), 0, Integer.MAX_VALUE))
            .setProgress(progress)
            .build());
  }

  /**
   * Opens a stream of grants at the leader. It ends with any failure and is not opened again by
   * itself; fleet, agent and epoch are set by this call.
   */
  public GrantStream stream(OpenGrants open, GrantListener listener) {
    return new GrantStream(
        calls,
        open.toBuilder()
            .setFleet(fleet)
            .setAgentId(agent.agentId())
            .setEpoch(agent.epoch())
            .build(),
        listener);
  }

  private static long delayMillis(Duration delay) {
    if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
      throw new IllegalArgumentException(
          "delay is " + delay + ", but it must be between zero and 365 days");
    }
    return Math.ceilDiv(delay.toNanos(), 1_000_000);
  }
}
