package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.QuestionsGrpc;
import io.caxton.v1.ReadTasksRequest;
import io.caxton.v1.ReadTasksResponse;
import io.caxton.v1.TasksGrpc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** Runs that have recorded results and are suspended until their questions are answered. */
final class RunScenario implements Scenario {
  private static final TaskQueue QUEUE = new TaskQueue("runs");
  private static final int SAMPLES = 200;
  private static final int WARM_UP_PERCENT = 5;
  private static final int RESUME_BATCH = 25;
  private static final int RESUME_MILLIS_MAX = 100;

  private final Load load;
  private final CapacityWorkload workload;
  private final Figures figures;
  private final RunHistory history;
  private final Checklist resumed;
  private final long[] answerPositions;
  private final long[] grantRanks;

  /** Noted during the fill, because looking a question up would load its run into the caches. */
  private final Map<Integer, String> sampleQuestions = new ConcurrentHashMap<>();

  RunScenario(Load load, CapacityWorkload workload, Figures figures, RunHistory history) {
    this.load = load;
    this.workload = workload;
    this.figures = figures;
    this.history = history;
    resumed = new Checklist("run", workload.size());
    answerPositions = new long[workload.size()];
    grantRanks = new long[workload.size()];
  }

  @Override
  public void fill() {
    QUEUE.create(load.newCaller());
    load.run(
        "runs suspended",
        workload.size(),
        history.runsPerRequest(),
        2 * Load.BATCH_CALLERS,
        this::suspend);
  }

  private void suspend(CapacityCaller caller, int from, int to) {
    QUEUE.submit(
        caller,
        from,
        to,
        number ->
            NewTask.newBuilder()
                .setId(Contents.id(number))
                .setPayload(Contents.of(number, workload.payloadBytes())));
    List<Grant> grants = QUEUE.claimExactly(caller, to - from);
    List<String> questions = history.record(caller, grants, this::number);
    QUEUE.release(caller, grants);
    for (int i = 0; i < grants.size(); i++) {
      int number = number(grants.get(i));
      if (isSample(number)) {
        sampleQuestions.put(number, questions.get(i));
      }
    }
  }

  @Override
  public void drain() {
    int size = workload.size();
    QUEUE.verifyTotals(load.newCaller(), size, 0);
    List<Integer> samples = new ArrayList<>(sampleQuestions.keySet());
    Collections.shuffle(samples, new Random(1));
    double first = timeResume(load.newCaller(), samples.removeLast());
    figures.put("resume_first_millis", first, first <= RESUME_MILLIS_MAX);
    int warmUp = Math.ceilDiv(size, 100) * WARM_UP_PERCENT;
    load.run("runs resumed to warm up", warmUp, RESUME_BATCH, Load.SINGLE_CALLERS, this::resume);
    measureLatency(samples);
    load.run(
        "runs resumed",
        size - warmUp,
        RESUME_BATCH,
        Load.SINGLE_CALLERS,
        (caller, from, to) -> resume(caller, warmUp + from, warmUp + to));
    resumed.verifyComplete();
    verifyOrder();
    QUEUE.verifyTotals(load.newCaller(), 0, size);
  }

  private void measureLatency(List<Integer> samples) {
    CapacityCaller caller = load.newCaller();
    double[] millis =
        samples.stream().mapToDouble(number -> timeResume(caller, number)).sorted().toArray();
    double max = millis[millis.length - 1];
    figures.put("resume_p50_millis", millis[millis.length / 2]);
    figures.put("resume_p99_millis", millis[millis.length * 99 / 100]);
    figures.put("resume_max_millis", max, max <= RESUME_MILLIS_MAX);
  }

  /** Measures from sending the answer until the agent has the task and all recorded results. */
  private double timeResume(CapacityCaller caller, int number) {
    long began = System.nanoTime();
    answer(caller, number, sampleQuestions.get(number));
    List<Grant> grants = claim(caller, 1);
    double millis = (System.nanoTime() - began) / 1e6;
    QUEUE.complete(caller, grants);
    return millis;
  }

  private void resume(CapacityCaller caller, int from, int to) {
    List<Integer> numbers =
        IntStream.range(from, to).filter(number -> !isSample(number)).boxed().toList();
    if (numbers.isEmpty()) {
      return;
    }
    ReadTasksResponse tasks =
        caller.send(
            TasksGrpc.getReadTasksMethod(),
            ReadTasksRequest.newBuilder()
                .addAllTaskIds(numbers.stream().map(Contents::id).toList())
                .build());
    for (int i = 0; i < numbers.size(); i++) {
      String waitsFor = tasks.getResults(i).getTask().getWaitsFor();
      verify(waitsFor.startsWith("question "), "run %d is not suspended", numbers.get(i));
      answer(caller, numbers.get(i), waitsFor.substring("question ".length()));
    }
    QUEUE.complete(caller, claim(caller, numbers.size()));
  }

  private void answer(CapacityCaller caller, int number, String question) {
    answerPositions[number] =
        caller
            .write(
                QuestionsGrpc.getAnswerQuestionMethod(),
                AnswerQuestionRequest.newBuilder().setQuestionId(question).setAnswer("yes").build())
            .getApplied()
            .getPosition();
  }

  private List<Grant> claim(CapacityCaller caller, int runs) {
    List<Grant> grants = QUEUE.claimExactly(caller, runs);
    for (int i = 0; i < runs; i++) {
      int number = number(grants.get(i));
      resumed.mark(number);
      grantRanks[number] = grants.get(i).getFence() * RESUME_BATCH + i;
      if (isSample(number) || workload.readsHistoryOf(number)) {
        history.readAndVerify(caller, number);
      }
    }
    return grants;
  }

  /** Each run must have the same place among the grants as among the answers. */
  private void verifyOrder() {
    long[] answers = Arrays.stream(answerPositions).sorted().toArray();
    long[] grants = Arrays.stream(grantRanks).sorted().toArray();
    for (int number = 0; number < answers.length; number++) {
      verify(
          grantRanks[number] / RESUME_BATCH > answerPositions[number],
          "run %d resumed before its answer",
          number);
      verify(
          grants[Arrays.binarySearch(answers, answerPositions[number])] == grantRanks[number],
          "run %d did not resume in the order of the answers",
          number);
    }
  }

  private boolean isSample(int number) {
    return number % Math.max(50, workload.size() / SAMPLES) == 0;
  }

  private int number(Grant grant) {
    return Contents.number(grant.getPayload(), workload.payloadBytes());
  }
}
