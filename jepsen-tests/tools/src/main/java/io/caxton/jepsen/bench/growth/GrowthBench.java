package io.caxton.jepsen.bench.growth;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.Json;
import io.caxton.client.console.Range;
import io.caxton.client.console.Text;
import io.caxton.jepsen.bench.loop.Loop;
import io.caxton.jepsen.bench.loop.OpenLoop;
import io.caxton.jepsen.bench.run.Bench;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.jepsen.bench.run.BenchReport;
import io.caxton.jepsen.bench.run.Costs;
import io.caxton.jepsen.bench.run.LiveHeap;
import io.caxton.jepsen.bench.run.Stored;
import io.caxton.jepsen.bench.start.Lap;
import io.caxton.jepsen.bench.start.Timeline;
import io.caxton.jepsen.bench.task.Queues;
import io.caxton.v1.NewTask;
import io.caxton.v1.NodeRole;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.RegisterAgentRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "growth",
    description = {
      "Measures how time and heap per item change as a cluster's state grows.",
      "The benchmark creates agents, conversations and tasks, measuring after 10 and after 100"
          + " percent of each. It then measures latency before, during and after a burst of"
          + " messages."
    },
    footer = {
      "",
      "Heap is measured on a follower, and includes its caches of log entries and changes.",
      "",
      "Example:",
      "  caxton bench growth --agents 100000 --conversations 500000"
    })
public final class GrowthBench extends Bench {
  private static final int LEASE_MILLIS = 3_600_000;
  private static final int IN_FLIGHT = 1_000;
  private static final int TALKERS = 20;
  private static final int BURST_IN_FLIGHT = 50_000;
  private static final long DRAIN_MILLIS = 120_000;

  /** The usual load is one part in so many of the burst. */
  private static final int BURST_FACTOR = 100;

  /** A second is normal whose median is at most so many times that before the burst. */
  private static final int NORMAL_FACTOR = 2;

  @Option(
      names = "--agents",
      paramLabel = "N",
      defaultValue = "10000",
      description = "The number of agents to register (default: ${DEFAULT-VALUE}).")
  private int agents;

  @Option(
      names = "--conversations",
      paramLabel = "N",
      defaultValue = "50000",
      description = "The number of conversations to open (default: ${DEFAULT-VALUE}).")
  private int conversations;

  @Option(
      names = "--tasks",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "The number of pending tasks to store in one queue (default: ${DEFAULT-VALUE}).")
  private int tasks;

  @Option(
      names = "--burst",
      paramLabel = "N",
      defaultValue = "100000",
      description =
          "The number of messages in the burst. The background load runs at 1 percent of the"
              + " burst's rate (default: ${DEFAULT-VALUE}).")
  private int burst;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "The length in seconds of the burst, and of the measurements before and after it"
              + " (default: ${DEFAULT-VALUE}).")
  private int seconds;

  private final BenchReport report = new BenchReport("growth");

  @Override
  public Integer call() throws IOException, InterruptedException {
    Range.check("--agents", agents, TALKERS, 1_000_000);
    Range.check("--conversations", conversations, 10, 999_000);
    Range.check("--tasks", tasks, 10, 1_000_000_000);
    Range.check("--seconds", seconds, 1, 600);
    Range.check("--burst", burst, 10L * BURST_FACTOR * seconds, 100_000_000);
    Range.check("--payload-bytes of messages", options.payloadBytes, 4, 16 << 10);
    try (BenchHome home = BenchHome.open(options)) {
      home.own();
      long term = home.costs().term();
      CaxtonClient client = home.client();
      AgentEpoch[] all = new AgentEpoch[agents];
      grow(home, "agents", agents, i -> register(client, i).thenAccept(agent -> all[i] = agent));
      grow(
          home,
          "conversations",
          conversations,
          i ->
              client
                  .conversations()
                  .of(all[i % agents])
                  .open(OpenConversationRequest.getDefaultInstance()));
      NewTask task = NewTask.newBuilder().setQueue("growth").setPayload(options.payload(7)).build();
      grow(home, "tasks", tasks, i -> client.tasks().submit(task));
      try (Chatter chatter =
          new Chatter(client, List.of(all).subList(0, TALKERS), options.payload(8))) {
        burst(chatter, home.pids());
        List<Stored> stored =
            List.of(
                chatter.stored(),
                new Stored("submits", tasks, Queues.count(client, task.getQueue())));
        Costs end = home.costs();
        return print(
            report.stored(stored).nodes(end.nodes()).put("elections", end.term() - term), stored);
      }
    }
  }

  private static CompletableFuture<AgentEpoch> register(CaxtonClient client, int number) {
    return client
        .agents()
        .register(
            RegisterAgentRequest.newBuilder()
                .setAgentId("agent-" + number)
                .setLeaseMillis(LEASE_MILLIS)
                .build())
        .thenApply(AgentEpoch::of);
  }

  private void grow(BenchHome home, String what, int count, IntFunction<CompletableFuture<?>> add)
      throws IOException {
    // The collection would cost a leader its office.
    long follower =
        home.readiness().views().stream()
            .min(Comparator.comparing(view -> view.getRole() == NodeRole.NODE_ROLE_LEADER))
            .orElseThrow()
            .getPid();
    long heapBefore = LiveHeap.bytes(follower);
    int from = 0;
    for (int to : new int[] {count / 10, count}) {
      say(what + " up to " + Text.count(to) + " ...");
      long began = System.nanoTime();
      add(from, to, add);
      double micros = (System.nanoTime() - began) / 1e3 / (to - from);
      long bytes = (LiveHeap.bytes(follower) - heapBefore) / to;
      report.put(
          what + (from == 0 ? "_tenth" : "_all"),
          Json.object(
              "items", to, "micros_each", BenchReport.rounded(micros), "heap_bytes_each", bytes));
      from = to;
    }
  }

  private static void add(int from, int to, IntFunction<CompletableFuture<?>> add) {
    Deque<CompletableFuture<?>> underWay = new ArrayDeque<>();
    for (int i = from; i < to; i++) {
      if (underWay.size() == IN_FLIGHT) {
        CaxtonException.join(underWay.removeFirst());
      }
      underWay.add(add.apply(i));
    }
    underWay.forEach(CaxtonException::join);
  }

  private void burst(Chatter chatter, List<Long> pids) throws InterruptedException {
    double perSecond = (double) burst / seconds;
    say("measuring the background load ...");
    Loop usual = new OpenLoop(IN_FLIGHT, perSecond / BURST_FACTOR);
    usual.start(chatter::slot);
    Lap before = Timeline.watch(usual.meter(), pids, seconds, this::say).warm();
    say("measuring the burst ...");
    Loop many = new OpenLoop(Math.min(burst, BURST_IN_FLIGHT), perSecond);
    many.start(chatter::slot);
    Lap during = Lap.of(Timeline.watch(many.meter(), pids, seconds, this::say).seconds());
    many.stop(0);
    say("measuring the background load again ...");
    List<Lap> after = Timeline.watch(usual.meter(), pids, seconds, this::say).seconds();
    many.stop(DRAIN_MILLIS);
    usual.stop(DRAIN_MILLIS);
    int slow = after.size();
    while (slow > 0 && isNormal(after.get(slow - 1), before)) {
      slow--;
    }
    report
        .put("before_burst", before.figures())
        .put("burst", during.figures())
        .put("burst_messages", many.meter().acked())
        .put("after_burst", Lap.of(after).figures())
        .put("slow_seconds_after_burst", slow)
        .put("failed", usual.meter().failed() + many.meter().failed());
  }

  private static boolean isNormal(Lap second, Lap before) {
    return second.perSecond() > 0 && second.millis(50) <= NORMAL_FACTOR * before.millis(50);
  }
}
