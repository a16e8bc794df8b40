package io.caxton.jepsen.workload.runs;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.Agent;
import io.caxton.client.run.Budgets;
import io.caxton.jepsen.checker.Checker;
import io.caxton.jepsen.checker.Exercised;
import io.caxton.jepsen.checker.Statistics;
import io.caxton.jepsen.checker.WellFormed;
import io.caxton.jepsen.history.Operation;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Calls;
import io.caxton.jepsen.workload.Context;
import io.caxton.jepsen.workload.Pauses;
import io.caxton.jepsen.workload.Workload;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.ListQuestionsRequest;
import io.caxton.v1.ListQuestionsResponse;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.ReadHistoryRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.ReadPartsRequest;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Agents of the SDK whose handlers record calls, ask, delegate and spend, and that die all the
 * time.
 */
public final class RunsWorkload implements Workload {
  static final RetryPolicy ALWAYS =
      RetryPolicy.newBuilder().setAttemptsMax(1_000).setBackoffMaxMillis(100).build();

  private static final int AGENTS = 2;
  private static final Duration DRAIN = Duration.ofSeconds(40);

  private final List<String> submitted = new CopyOnWriteArrayList<>();
  private final Map<String, CaxtonClient> hosts = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private CaxtonClient client;

  @Override
  public String name() {
    return "runs";
  }

  @Override
  public String description() {
    return "checks that effects, questions, task groups, budgets and streamed output apply exactly"
        + " once despite agent crashes";
  }

  @Override
  public void setUp(Context context) {
    client = context.client(Calls.TIMEOUT);
    Calls.registered(client, context.prefix());
    Calls.untilAnswered(
        () ->
            client
                .budgets()
                .put(Budgets.charge(context.prefix(), "calls", RunChecker.BUDGET), Duration.ZERO));
  }

  @Override
  public List<Worker> workers(Context context) {
    List<Worker> workers = new ArrayList<>();
    Caller submitter = new Caller(context);
    workers.add(paced(context.random("submit"), 400, () -> submit(context, submitter)));
    workers.add(paced(context.random("answer"), 200, () -> answerAll(context)));
    for (int i = 0; i < AGENTS; i++) {
      String id = context.prefix() + "-a" + i;
      workers.add(paced(context.random(id), 3_000, () -> replace(context, id)));
    }
    return workers;
  }

  private static Worker paced(Random random, int millis, Runnable step) {
    Pauses pace = new Pauses(random, millis);
    return () -> {
      step.run();
      pace.pause();
    };
  }

  private void submit(Context context, Caller caller) {
    String name = context.prefix();
    String id = name + "-" + numbers.incrementAndGet();
    NewTask task =
        NewTask.newBuilder()
            .setId(id)
            .setQueue(name + "runs")
            .setRetry(ALWAYS)
            .setOutcomeTo(name)
            .build();
    client
        .tasks()
        .submit(
            NewTask.newBuilder()
                .setQueue(name + "paid")
                .addCharges(Budgets.charge(name, "calls", 1))
                .build());
    caller
        .change(
            "submit", id, null, () -> CaxtonException.join(client.tasks().submit(task)), done -> id)
        .ifPresent(done -> submitted.add(id));
  }

  /** The instance before ends without a word, as by a crash. */
  private Optional<Agent> replace(Context context, String id) {
    CaxtonClient host = context.client(Calls.TIMEOUT);
    String name = context.prefix();
    Optional.ofNullable(hosts.put(id, host)).ifPresent(CaxtonClient::close);
    return new Caller(context)
        .change(
            "start",
            "agents",
            id,
            () ->
                Agent.builder(host)
                    .id(id)
                    .queues(name + "sub", name + "paid", name + "runs")
                    .concurrency(25)
                    .handler(new RunHandler(context))
                    .start(),
            Agent::epoch);
  }

  /** Each from two places at once. */
  private void answerAll(Context context) {
    List<Question> open =
        client
            .questions()
            .list(ListQuestionsRequest.getDefaultInstance())
            .thenApply(ListQuestionsResponse::getQuestionsList)
            .exceptionally(later -> List.of())
            .join();
    Calls.together(
        open,
        question ->
            Calls.together(
                List.of("yes", "no"),
                answer ->
                    new Caller(context)
                        .change(
                            "answer",
                            question.getSubject(),
                            answer,
                            () ->
                                CaxtonException.join(
                                    client.questions().answer(question.getId(), answer, answer)),
                            done -> answer)));
  }

  @Override
  public void drain(Context context) {
    hosts.keySet().forEach(id -> Calls.untilPresent(DRAIN, () -> replace(context, id)));
    awaitBacklog(context);
    List<String> outcomes =
        Calls.untilAnswered(
            () -> {
              List<String> all = new ArrayList<>();
              return client
                  .conversations()
                  .history(
                      ReadHistoryRequest.newBuilder()
                          .setConversationId("outcomes/" + context.prefix())
                          .build(),
                      messages -> messages.forEach(message -> all.add(message.getInReplyTo())))
                  .done()
                  .thenApply(last -> all);
            });
    Caller caller = new Caller(context);
    submitted.forEach(
        id ->
            Calls.untilPresent(
                DRAIN,
                () ->
                    caller.look(
                        "end",
                        id,
                        null,
                        () -> end(id, Collections.frequency(outcomes, id)),
                        end -> end)));
    hosts.values().forEach(CaxtonClient::close);
  }

  /** Long faults leave a long backlog, so this gives up only if the backlog stops shrinking. */
  private void awaitBacklog(Context context) {
    long left = Long.MAX_VALUE;
    while (left > 0) {
      long before = left;
      left =
          Calls.untilPresent(
                  DRAIN,
                  () -> {
                    answerAll(context);
                    return Optional.of(unfinished(context)).filter(now -> now < before);
                  })
              .orElse(0L);
    }
  }

  private long unfinished(Context context) {
    var queue =
        Calls.untilAnswered(
                () ->
                    client
                        .queues()
                        .get(context.prefix() + "runs", ReadOptions.getDefaultInstance()))
            .getQueue();
    return queue.getPendingTasks() + queue.getRunningTasks();
  }

  private Map<String, Object> end(String id, int outcomes) {
    Task task = CaxtonException.join(client.tasks().get(id));
    StringBuilder text = new StringBuilder();
    if (task.getFinishedTick() != 0) {
      CaxtonException.join(
          client
              .runs()
              .follow(
                  ReadPartsRequest.newBuilder().setTaskId(id).build(),
                  part ->
                      text.replace(
                          (int) part.getOffsetBytes(),
                          text.length(),
                          part.getBody().toStringUtf8())));
    }
    int unknowns =
        CaxtonException.join(
                client.runs().effects(ListEffectsRequest.newBuilder().setTaskId(id).build()))
            .getEffectsList()
            .stream()
            .filter(effect -> !effect.getKey().startsWith("tool/"))
            .mapToInt(RecordedEffect::getUnknowns)
            .sum();
    return Operation.map(
        "result",
        task.getResult().toStringUtf8(),
        "said",
        text.toString(),
        "outcomes",
        outcomes,
        "unknowns",
        unknowns);
  }

  @Override
  public List<Checker> checkers() {
    return List.of(
        new WellFormed(),
        new Statistics(),
        new Exercised(new RunChecker(), List.of("ended", "payments_repeated")));
  }
}
