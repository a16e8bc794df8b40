package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;
import static io.caxton.jepsen.bench.capacity.KeyedWorkerProcess.AGENT;
import static io.caxton.jepsen.bench.capacity.KeyedWorkerProcess.APPEND;

import com.google.protobuf.ByteString;
import io.caxton.client.cluster.JavaProgram;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.console.Progress;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.LiveHeap;
import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.Queue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Serves keyed agents from two worker processes, kills workers and nodes under load, and verifies
 * every state.
 */
final class KeyedAgentMeasurement {
  private static final TaskQueue QUEUE = new TaskQueue(AGENT.name());
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int AGENTS_PER_REQUEST_MAX = 800;
  private static final int BACKLOG_MAX = 20_000;
  private static final int POLL_MILLIS = 50;
  private static final int SAMPLES = 100;

  private enum Victim {
    FIRST_WORKER,
    LEADER,
    SECOND_WORKER,
    ALL_NODES
  }

  private final BenchHome home;
  private final CapacityCaller caller;
  private final Figures figures;
  private final KeyedCalls calls;
  private final Process[] workers = new Process[2];
  private long restartMillis;

  KeyedAgentMeasurement(BenchHome home, Load load, Figures figures, int agents) {
    this.home = home;
    this.figures = figures;
    caller = load.newCaller();
    calls = new KeyedCalls(agents);
  }

  Measurement.Times run() throws IOException {
    figures.put("items", (long) calls.agents());
    figures.put("calls", calls.total());
    long heapMax = LiveHeap.bytesMax(home.pids().getFirst());
    figures.put("heap_max_bytes", heapMax, heapMax <= Measurement.HEAP_BYTES_MAX);
    startWorker(0);
    startWorker(1);

    long began = System.nanoTime();
    serve();
    double fill = microsEach("fill", began);
    figures.put("restart_millis", restartMillis);
    figures.put("repeated_grants", QUEUE.totals(caller).getGrantedTotal() - calls.total());
    figures.put("filled_heap_bytes", LiveHeap.bytes(home.pids().getFirst()));
    figures.put("worker_heap_bytes", LiveHeap.bytes(workers[0].pid()));

    began = System.nanoTime();
    verifyStates();
    double drain = microsEach("drain", began);
    callIdleAgents();
    return new Measurement.Times(fill, restartMillis, drain);
  }

  /** One thread submits all calls, so their order is known. */
  private void serve() throws IOException {
    int agents = calls.agents();
    int backlog = Math.min(BACKLOG_MAX, agents / 10);
    int batch = Math.min(AGENTS_PER_REQUEST_MAX, backlog);
    Victim[] victims = Victim.values();
    int kills = 0;
    try (Progress progress = Progress.of("agents called", agents)) {
      for (int from = 0; from < agents; from += batch) {
        int to = Math.min(agents, from + batch);
        int[] numbers = IntStream.range(from, to).flatMap(KeyedCalls::submittedWith).toArray();
        QUEUE.submit(caller, 0, numbers.length, index -> task(numbers[index]));
        if (kills < victims.length && to >= (kills + 1L) * agents / (victims.length + 1)) {
          killAndRestart(victims[kills++]);
        }
        awaitBacklog(backlog);
        progress.at(to);
      }
    }
    awaitBacklog(0);
    QUEUE.verifyTotals(caller, 0, calls.total());
    figures.put("kills", (long) kills);
  }

  private static NewTask.Builder task(int call) {
    return NewTask.newBuilder()
        .setOrderingKey(KeyedCalls.key(KeyedCalls.target(call)))
        .addLabels(Label.newBuilder().setKey("method").setValue(APPEND.name()))
        .setPayload(ByteString.copyFromUtf8(Integer.toString(call)));
  }

  private void awaitBacklog(int callsMax) throws IOException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      for (LocalNode node : home.cluster().nodes()) {
        verify(node.process().isPresent(), "node %s has exited", node.id());
      }
      verify(Arrays.stream(workers).allMatch(Process::isAlive), "a worker has exited");
      Queue totals = QUEUE.totals(caller);
      verify(totals.getDeadTotal() == 0, "%d calls have failed", totals.getDeadTotal());
      long left = totals.getPendingTasks() + totals.getRunningTasks();
      if (left <= callsMax) {
        return;
      }
      verify(System.nanoTime() - deadline < 0, "%d calls are not being handled", left);
      Calls.sleep(POLL_MILLIS);
    }
  }

  private void killAndRestart(Victim victim) throws IOException {
    switch (victim) {
      case FIRST_WORKER -> replaceWorker(0);
      case SECOND_WORKER -> replaceWorker(1);
      case LEADER -> {
        home.cluster().node(home.readiness().awaitLeader(PATIENCE).getNodeId()).kill();
        restartNodes();
      }
      case ALL_NODES -> {
        home.cluster().killAll();
        restartMillis = restartNodes();
      }
    }
  }

  private long restartNodes() throws IOException {
    long began = System.nanoTime();
    home.own().start(home.cluster()::startAll);
    home.readiness().awaitAll(PATIENCE);
    return (System.nanoTime() - began) / 1_000_000;
  }

  private void replaceWorker(int index) throws IOException {
    workers[index].destroyForcibly();
    startWorker(index);
  }

  /** Waits for the registration, which would fail if the nodes were killed meanwhile. */
  private void startWorker(int index) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder(JavaProgram.agent(KeyedWorkerProcess.class, home.cluster().addresses()))
            .redirectError(
                ProcessBuilder.Redirect.appendTo(home.own().dir().resolve("workers.log").toFile()));
    workers[index] = home.own().children().start(command);
    verify(
        workers[index].inputReader().lines().anyMatch(KeyedWorkerProcess.READY::equals),
        "a worker did not start");
  }

  private void verifyStates() {
    Checklist seen = new Checklist("the state of agent", calls.agents());
    AGENT
        .states(home.client())
        .forEach(
            state -> {
              int agent = KeyedCalls.agent(state.getKey());
              seen.mark(agent);
              verifyCalls(agent, state.getValue().calls(), calls.expected(agent));
            });
    seen.verifyComplete();
  }

  private void callIdleAgents() {
    double[] millis = new double[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      int agent = i * (calls.agents() / SAMPLES);
      List<Integer> expected = new ArrayList<>(calls.expected(agent));
      expected.add(-1);
      long began = System.nanoTime();
      try {
        verifyCalls(
            agent,
            APPEND.forKey(KeyedCalls.key(agent)).submit(home.client(), -1).result(PATIENCE).calls(),
            expected);
      } catch (TimeoutException e) {
        verify(false, "%s", e.getMessage());
      }
      millis[i] = (System.nanoTime() - began) / 1e6;
    }
    Arrays.sort(millis);
    figures.put("idle_call_p50_millis", millis[SAMPLES / 2]);
  }

  private static void verifyCalls(int agent, List<Integer> handled, List<Integer> expected) {
    verify(
        handled.equals(expected),
        "agent %d handled the calls %s instead of %s",
        agent,
        handled,
        expected);
  }

  private double microsEach(String phase, long beganNanos) {
    double micros = (System.nanoTime() - beganNanos) / 1e3 / calls.agents();
    figures.put(phase + "_micros_each", micros);
    return micros;
  }
}
