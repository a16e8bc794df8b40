package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Grant;
import io.caxton.v1.Label;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunsGrpc;
import io.caxton.v1.StartChild;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Labelled roots that wait for a question or a signal, each with children that have ended. */
record RunTrees(int roots, int payloadBytes) {
  static final TaskQueue ORDERS = new TaskQueue("orders");
  static final int CHILDREN = 4;
  static final int CUSTOMERS = 100;

  /** The first child of every so many roots fails. */
  static final int FAILS_EVERY = 10;

  /** The only root that waits for the signal "rare". It is old, so a search finds it last. */
  static final int RARE = 7;

  private static final TaskQueue PARTS = new TaskQueue("parts");
  private static final int ROOTS_PER_REQUEST = 100;

  static Label label(String key, int value) {
    return Label.newBuilder().setKey(key).setValue(Integer.toString(value)).build();
  }

  void fill(Load load) {
    ORDERS.create(load.newCaller());
    PARTS.create(
        load.newCaller(),
        Queue.newBuilder()
            .setRetentionTasks(Integer.MAX_VALUE)
            .setRetentionMillis(Duration.ofDays(1).toMillis()));
    load.run("run trees stored", roots, ROOTS_PER_REQUEST, Load.BATCH_CALLERS, this::store);
  }

  private void store(CapacityCaller caller, int from, int to) {
    ORDERS.submit(
        caller,
        from,
        to,
        number ->
            NewTask.newBuilder()
                .setId(Contents.id(number))
                .setPayload(Contents.of(number, payloadBytes))
                .addLabels(label("customer", number % CUSTOMERS))
                .addLabels(label("order", number)));
    List<Grant> parents = ORDERS.claimExactly(caller, to - from);
    AdvanceRunsRequest.Builder request = AdvanceRunsRequest.newBuilder();
    parents.forEach(parent -> startChildrenAndWait(request, parent));
    caller
        .write(RunsGrpc.getAdvanceRunsMethod(), request.build())
        .getResultsList()
        .forEach(result -> verify(!result.hasRefusal(), "a run's step was rejected: %s", result));
    ORDERS.release(caller, parents);
    Map<Boolean, List<Grant>> failing =
        PARTS.claimExactly(caller, CHILDREN * parents.size()).stream()
            .collect(
                Collectors.partitioningBy(child -> number(child) % (CHILDREN * FAILS_EVERY) == 0));
    PARTS.complete(caller, failing.get(false));
    if (!failing.get(true).isEmpty()) {
      PARTS.failPermanently(caller, failing.get(true));
    }
  }

  private void startChildrenAndWait(AdvanceRunsRequest.Builder request, Grant parent) {
    int number = number(parent);
    RunItem.Builder item =
        RunItem.newBuilder().setTaskId(parent.getTaskId()).setFence(parent.getFence()).setToken(1);
    for (int i = 0; i < CHILDREN; i++) {
      NewTask.Builder child =
          NewTask.newBuilder()
              .setQueue(PARTS.name())
              .setPayload(Contents.of(number * CHILDREN + i, payloadBytes));
      request.addItems(item.setKey("part-" + i).setChild(StartChild.newBuilder().setTask(child)));
    }
    item.setKey("wait").setWait(true);
    request.addItems(
        number % 2 == 0
            ? item.setQuestion(NewQuestion.newBuilder().setText("Continue?"))
            : item.setReceive(
                ReceiveSignal.newBuilder().setName(number == RARE ? "rare" : "paid")));
  }

  private int number(Grant grant) {
    return Contents.number(grant.getPayload(), payloadBytes);
  }
}
