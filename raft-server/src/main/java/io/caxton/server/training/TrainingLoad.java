package io.caxton.server.training;

import com.google.protobuf.ByteString;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AwaitTaskRequest;
import io.caxton.v1.AwaitTaskResponse;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Call;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.CountTasksRequest;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetTaskRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.QuestionsGrpc;
import io.caxton.v1.ReadTasksRequest;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.StreamGrantsResponse;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.TaskFilter;
import io.caxton.v1.TasksGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** What a {@link Training} is given to do: the calls of an ordinary day, small and large. */
final class TrainingLoad {
  private static final List<Integer> TASKS_IN_A_CALL = List.of(1, 200, 3, 1, 40);
  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[256]);
  private static final String AGENT = "a";
  private static final String PUSHED = "pushed";
  private static final String DEEP = "deep";
  private static final String ASKING = "asking";
  private static final int SECONDS_MAX = 100;
  private static final List<Integer> WORKFLOWS_IN_A_CALL = List.of(1, 48, 2, 1, 64, 32);
  private static final int STEPS = 3;
  private static final String WORKFLOWS = "workflows";

  private final ManagedChannel channel;
  private final TasksGrpc.TasksBlockingStub tasks;
  private final BlockingQueue<List<Grant>> pushed = new LinkedBlockingQueue<>();
  private final long session;
  private final long epoch;
  private long sequence;

  TrainingLoad(ManagedChannel channel) {
    this.channel = channel;
    tasks = TasksGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
    session =
        SessionsGrpc.newBlockingStub(channel)
            .openSession(OpenSessionRequest.getDefaultInstance())
            .getSessionId();
    epoch =
        AgentsGrpc.newBlockingStub(channel)
            .registerAgent(
                RegisterAgentRequest.newBuilder()
                    .setCall(next())
                    .setAgentId(AGENT)
                    .setLeaseMillis(SECONDS_MAX * 1_000)
                    .build())
            .getAgent()
            .getEpoch();
  }

  void run(long millis) {
    StreamObserver<StreamGrantsRequest> stream =
        TasksGrpc.newStub(channel).streamGrants(new Pushes());
    stream.onNext(
        StreamGrantsRequest.newBuilder()
            .setOpen(
                OpenGrants.newBuilder()
                    .setAgentId(AGENT)
                    .setEpoch(epoch)
                    .addQueues(PUSHED)
                    .addQueues(WORKFLOWS)
                    .setCredit(1_000)
                    .setPushChanges(true))
            .build());
    TrainingStream calls = new TrainingStream(channel);
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() < endNanos) {
      for (int count : TASKS_IN_A_CALL) {
        submit(PUSHED, count);
        tasks.completeTasks(completion(granted(stream, count)));
      }
      for (int i = 0; i < WORKFLOWS_IN_A_CALL.size(); i++) {
        runWorkflows(calls, stream, WORKFLOWS_IN_A_CALL.get(i), i % 3 == 2);
      }
      submit(DEEP, 1_000);

      List<Grant> claimed = claim(DEEP);

      claimed.stream().findFirst().ifPresent(this::read);
      tasks.completeTasks(completion(claimed));
      suspendAndResume();
      takeTurns(calls, stream);
      tasks.countTasks(
          CountTasksRequest.newBuilder().setFilter(TaskFilter.newBuilder().setQueue(DEEP)).build());
    }
    stream.onCompleted();
    calls.close();
    // As after a failover.
    SubmitTasksRequest twice = submission(DEEP, 1);
    tasks.submitTasks(twice);
    tasks.submitTasks(twice);
  }

  private Call next() {
    sequence++;
    return Call.newBuilder()
        .setSessionId(session)
        .setSequence(sequence)
        .setFirstOpen(sequence)
        .build();
  }

  private void submit(String queue, int count) {
    tasks.submitTasks(submission(queue, count));
  }

  private SubmitTasksRequest submission(String queue, int count) {
    NewTask task = NewTask.newBuilder().setQueue(queue).setPayload(PAYLOAD).build();
    return SubmitTasksRequest.newBuilder()
        .setCall(next())
        .addAllTasks(Collections.nCopies(count, task))
        .build();
  }

  private List<Grant> claim(String queue) {
    return tasks
        .claimTasks(
            ClaimTasksRequest.newBuilder()
                .setCall(next())
                .setAgentId(AGENT)
                .setEpoch(epoch)
                .addQueues(queue)
                .setMaxTasks(20)
                .build())
        .getGrantsList();
  }

  private void suspendAndResume() {
    submit(ASKING, 1);
    // An interrupted training may have left older tasks, whose questions are already answered.
    Grant grant = claim(ASKING).getLast();
    AdvanceRunsRequest.Builder ask =
        AdvanceRunsRequest.newBuilder().setCall(next()).setAgentId(AGENT).setEpoch(epoch);
    ask.addItemsBuilder()
        .setTaskId(grant.getTaskId())
        .setFence(grant.getFence())
        .setToken(1)
        .setKey("approval")
        .getAskBuilder()
        .setText("Continue?");
    String question =
        RunsGrpc.newBlockingStub(channel).advanceRuns(ask.build()).getResults(0).getChildId();
    ReleaseTasksRequest.Builder release =
        ReleaseTasksRequest.newBuilder().setCall(next()).setAgentId(AGENT).setEpoch(epoch);
    release.addReleasesBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence());
    tasks.releaseTasks(release.build());
    QuestionsGrpc.newBlockingStub(channel)
        .answerQuestion(
            AnswerQuestionRequest.newBuilder()
                .setCall(next())
                .setQuestionId(question)
                .setAnswer("yes")
                .build());
    tasks.completeTasks(completion(claim(ASKING)));
  }

  private void takeTurns(TrainingStream calls, StreamObserver<StreamGrantsRequest> stream) {
    // No stream serves this queue, so no other claim gets the woken run.
    tasks.submitTasks(
        SubmitTasksRequest.newBuilder()
            .setCall(next())
            .addTasks(NewTask.newBuilder().setQueue(ASKING).setLeaseMillis(2 * SECONDS_MAX * 1_000))
            .build());
    Grant first = claim(ASKING).getLast();
    TrainingTurns turns =
        new TrainingTurns(
            item ->
                calls
                    .send(
                        RunsGrpc.getAdvanceRunsMethod(),
                        AdvanceRunsRequest.newBuilder()
                            .setCall(next())
                            .setAgentId(AGENT)
                            .setEpoch(epoch)
                            .addItems(item)
                            .build())
                    .join()
                    .getResults(0),
            () -> tasks.completeTasks(completion(granted(stream, 1))),
            () ->
                RunsGrpc.newBlockingStub(channel)
                    .signalTasks(
                        SignalTasksRequest.newBuilder()
                            .setCall(next())
                            .addSignals(
                                Signal.newBuilder().setTaskId(first.getTaskId()).setName("reply"))
                            .build()));
    tasks.completeTasks(completion(List.of(turns.run(first, PUSHED))));
  }

  private void read(Grant grant) {
    RunsGrpc.newBlockingStub(channel)
        .listEffects(ListEffectsRequest.newBuilder().setTaskId(grant.getTaskId()).build());
    tasks.getTask(GetTaskRequest.newBuilder().setTaskId(grant.getTaskId()).build());
    tasks.readTasks(
        ReadTasksRequest.newBuilder()
            .addAllTaskIds(Collections.nCopies(200, grant.getTaskId()))
            .build());
  }

  private List<Grant> granted(StreamObserver<StreamGrantsRequest> stream, int count) {
    List<Grant> grants = new ArrayList<>();
    try {
      while (grants.size() < count) {
        grants.addAll(
            Objects.requireNonNull(pushed.poll(10, TimeUnit.SECONDS), "no task was granted"));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
    stream.onNext(StreamGrantsRequest.newBuilder().setCredit(grants.size()).build());
    return grants;
  }

  private void runWorkflows(
      TrainingStream calls,
      StreamObserver<StreamGrantsRequest> stream,
      int count,
      boolean effects) {
    calls.send(TasksGrpc.getSubmitTasksMethod(), submission(WORKFLOWS, count)).join();
    List<Grant> grants = granted(stream, count);
    List<CompletableFuture<AwaitTaskResponse>> results =
        grants.stream()
            .map(
                grant ->
                    calls.send(
                        TasksGrpc.getAwaitTaskMethod(),
                        AwaitTaskRequest.newBuilder().setTaskId(grant.getTaskId()).build()))
            .toList();
    for (int i = 0; i < STEPS; i++) {
      RunItem.Builder item = RunItem.newBuilder().setKey("step-" + i).setToken(1);
      if (effects) {
        advance(calls, grants, item.setBegin(BeginEffect.newBuilder().setNumber(1)));
        item.setEnd(
            EndEffect.newBuilder()
                .setNumber(1)
                .setState(EffectState.EFFECT_STATE_DONE)
                .setResult(PAYLOAD));
      } else {
        item.setStep(RecordStep.newBuilder().setResult(PAYLOAD).setTries(1).setDurationMillis(i));
      }
      advance(calls, grants, item);
    }
    calls
        .send(
            RunsGrpc.getGetRunMethod(),
            GetRunRequest.newBuilder().setTaskId(grants.getFirst().getTaskId()).build())
        .join();
    calls.send(TasksGrpc.getCompleteTasksMethod(), completion(grants)).join();
    results.forEach(CompletableFuture::join);
  }

  private void advance(TrainingStream calls, List<Grant> grants, RunItem.Builder item) {
    AdvanceRunsRequest.Builder request =
        AdvanceRunsRequest.newBuilder().setCall(next()).setAgentId(AGENT).setEpoch(epoch);
    grants.forEach(
        grant -> request.addItems(item.setTaskId(grant.getTaskId()).setFence(grant.getFence())));
    calls.send(RunsGrpc.getAdvanceRunsMethod(), request.build()).join();
  }

  private CompleteTasksRequest completion(List<Grant> grants) {
    CompleteTasksRequest.Builder request =
        CompleteTasksRequest.newBuilder().setCall(next()).setAgentId(AGENT).setEpoch(epoch);
    for (Grant grant : grants) {
      request.addCompletions(
          Completion.newBuilder()
              .setTaskId(grant.getTaskId())
              .setFence(grant.getFence())
              .setResult(PAYLOAD));
    }
    return request.build();
  }

  /** A stream that ends only makes the training a poorer one. */
  private final class Pushes implements StreamObserver<StreamGrantsResponse> {
    @Override
    public void onNext(StreamGrantsResponse response) {
      pushed.add(response.getGrantsList());
    }

    @Override
    public void onError(Throwable failure) {}

    @Override
    public void onCompleted() {}
  }
}
