package io.caxton.jepsen.demo.apart;

import static io.caxton.jepsen.demo.apart.Late.await;
import static io.caxton.jepsen.demo.apart.Parts.agreed;
import static io.caxton.jepsen.demo.apart.Parts.ids;
import static io.caxton.jepsen.demo.apart.Parts.set;
import static io.caxton.jepsen.demo.apart.Parts.shown;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.console.Progress;
import io.caxton.client.console.Text;
import io.caxton.client.value.Content;
import io.caxton.client.value.Decision;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.disk.LoopDisk;
import io.caxton.jepsen.host.Tools;
import io.caxton.jepsen.net.Link;
import io.caxton.jepsen.node.TestBed;
import io.caxton.jepsen.node.TestNode;
import io.caxton.jepsen.workload.Calls;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.Conflict;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.KeptApart;
import io.caxton.v1.ListConflictsRequest;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.Renewal;
import io.caxton.v1.SharedWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Rounds of split, work and healing on one cluster. */
final class ApartRun implements AutoCloseable {
  /** Who dies before a healing. */
  enum Victim {
    NOBODY,
    ANY,
    SMALLER,
    AGENT
  }

  private static final int MESSAGES = CountingAgent.MESSAGES;
  private static final long SAY_NANOS = 250_000_000;

  private final long seed;
  private final Random random;
  private final Progress progress;
  private final TestBed bed;
  private final Side larger;
  private final Side smaller;
  private final CaxtonClient client;
  private final List<String> faults = new ArrayList<>();
  private boolean verbose;

  ApartRun(Path folder, long seed, Progress progress) {
    this.seed = seed;
    this.progress = progress;
    random = new Random(seed);
    bed =
        TestBed.of(
            new TestBed.Plan(
                5,
                !Tools.areUsable(),
                true,
                LoopDisk.FileSystem.XFS,
                List.of(),
                Optional.empty(),
                folder));
    bed.cluster().set("apart-after-millis", 2_000).set("snapshot-log-bytes", 16 << 20);
    larger = new Side("larger", bed.nodes().getLast(), bed, folder);
    smaller = new Side("smaller", bed.nodes().getFirst(), bed, folder);
    client = bed.cluster().client();
  }

  ApartReport rounds(int rounds, List<Victim> victims) throws IOException {
    verbose = rounds == 1;
    bed.start();
    larger.start();
    smaller.start();
    AgentEpoch sender = Calls.registered(client, "sender");
    await("the agents to start", () -> larger.recoveries() > 0 && smaller.recoveries() > 0);
    for (Side side : List.of(larger, smaller)) {
      CaxtonException.join(
          client
              .conversations()
              .of(sender)
              .open(OpenConversationRequest.newBuilder().setConversationId(side.id()).build()));
    }
    List<Long> healMillis = new ArrayList<>();
    try {
      for (int round = 1; round <= rounds && faults.isEmpty(); round++) {
        CaxtonException.join(
            client
                .agents()
                .renew(
                    Renewal.newBuilder()
                        .setAgentId(sender.agentId())
                        .setEpoch(sender.epoch())
                        .build()));
        healMillis.add(round(round, sender, victims.get((round - 1) % victims.size())));
        progress.at(round);
      }
    } catch (Late late) {
      faults.add(late.getMessage());
      bed.net().mendAll();
    }
    List<Incident> rows =
        CaxtonException.join(client.cluster().incidents(ReadOptions.getDefaultInstance()))
            .getIncidentsList()
            .stream()
            .filter(
                row ->
                    row.getKind() == IncidentKind.INCIDENT_KIND_MERGED
                        || row.getKind() == IncidentKind.INCIDENT_KIND_REJOINED)
            .limit(2)
            .toList();
    return new ApartReport(seed, healMillis, rows, List.copyOf(faults));
  }

  /** Gives the milliseconds from the healing until all nodes agreed. */
  private long round(int round, AgentEpoch sender, Victim victim) throws IOException {
    String value = "round-" + round;
    hand(round, value, sender);
    List<TestNode> nodes = new ArrayList<>(bed.nodes());
    // The first and the last have the agents.
    Collections.shuffle(nodes.subList(1, 4), random);
    List<TestNode> two = nodes.subList(0, 2);
    List<TestNode> three = nodes.subList(2, 5);
    bed.net().cut(Link.between(bed.hosts(two), bed.hosts(three)));
    say("network partition: %s | %s".formatted(ids(two), ids(three)));
    await(
        ids(two) + " to detect the partition",
        () ->
            two.stream()
                .allMatch(node -> node.raw().view().filter(GetNodeResponse::hasApart).isPresent()));
    larger.go();
    smaller.go();
    work(round, value, two, three);

    set(value, three, "larger");
    KeptApart kept = set(value, two, "smaller").getApart();
    say(
        "both sides set 'motto' (last write wins) and 'owner' (no merge rule); the minority's write"
            + " is buffered on "
            + Text.plural(kept.getNodes(), "node"));
    long recoveries = smaller.recoveries();
    strike(victim, two, value);

    bed.net().mendAll();
    long began = System.nanoTime();
    await(
        value + " to be the same on all nodes",
        () ->
            agreed(bed.nodes(), value)
                .filter(
                    all -> all.count("messages") >= 2 * MESSAGES && all.texts("owner").size() == 2)
                .isPresent());
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    say("partition healed: all five nodes show 200 after " + Text.millis((double) millis));
    if (victim == Victim.AGENT) {
      smaller.start();
    }
    await("the minority side's agent to recover", () -> smaller.recoveries() > recoveries);
    check(round, value, decide(value));
    return millis;
  }

  /** Returns when each agent holds its messages, and each node knows the value. */
  private void hand(int round, String value, AgentEpoch sender) {
    bed.cluster().awaitAllReady();
    CaxtonException.join(
        client
            .values()
            .declare(
                value, Fields.counter("messages"), Fields.list("handled"), Fields.newest("motto")));
    for (Side side : List.of(larger, smaller)) {
      NewMessage message =
          NewMessage.newBuilder()
              .setConversationId(side.id())
              .setToAgent(side.id())
              .setPerformative(Performative.PERFORMATIVE_INFORM)
              .setBody(ByteString.copyFromUtf8(value))
              .build();
      CaxtonException.join(
          client
              .commits()
              .commit(
                  sender,
                  CommitRequest.newBuilder()
                      .addAllMessages(Collections.nCopies(MESSAGES, message))
                      .build()));
    }
    await(
        "the agents to hold their messages",
        () ->
            larger.held() >= round
                && smaller.held() >= round
                && agreed(bed.nodes(), value).isPresent());
  }

  private void work(int round, String value, List<TestNode> two, List<TestNode> three) {
    long[] saidNanos = {System.nanoTime()};
    String[] said = {""};
    await(
        "both sides to count 100 messages",
        () -> {
          long few = shown(two, value);
          long many = shown(three, value);
          boolean done =
              few == MESSAGES && many == MESSAGES && smaller.counted() == (long) round * MESSAGES;
          String line =
              "  %s: %3d messages   |   %s: %3d messages"
                  .formatted(ids(two), few, ids(three), many);
          if (!line.equals(said[0]) && (done || System.nanoTime() - saidNanos[0] > SAY_NANOS)) {
            say(line);
            said[0] = line;
            saidNanos[0] = System.nanoTime();
          }
          return done;
        });
  }

  private void strike(Victim victim, List<TestNode> two, String value) {
    List<TestNode> dying =
        switch (victim) {
          case ANY -> List.of(bed.nodes().get(random.nextInt(bed.nodes().size())));
          case SMALLER -> two;
          case AGENT, NOBODY -> List.of();
        };
    if (victim == Victim.AGENT) {
      say("killing the minority side's agent");
      smaller.close();
    }
    dying.forEach(TestNode::killAsync);
    dying.forEach(TestNode::kill);
    dying.forEach(TestNode::start);
    if (!dying.isEmpty()) {
      say("killed and restarted " + ids(dying));
      await(ids(dying) + " to show 100 again", () -> shown(dying, value) == MESSAGES);
    }
  }

  /** Gives the text of the side that wrote later by its clock: the two may differ by a little. */
  private String decide(String value) {
    List<Conflict> open =
        CaxtonException.join(client.conflicts().list(ListConflictsRequest.getDefaultInstance()))
            .getConflictsList();
    List<String> sides =
        open.stream()
            .flatMap(one -> one.getSidesList().stream())
            .map(SharedWrite::getText)
            .toList();
    expect(value + ": sides of the open conflicts", sides, List.of("larger", "smaller"));
    open.forEach(
        one ->
            CaxtonException.join(
                client.conflicts().resolve(one, new Decision.Side(1), "the demo")));
    say(
        "one conflict, "
            + value
            + "/owner: "
            + String.join(" | ", sides)
            + "; resolved in favor of side 1");
    await(
        "the conflict resolution to reach all nodes",
        () ->
            agreed(bed.nodes(), value)
                .filter(all -> all.texts("owner").equals(List.of("larger")))
                .isPresent());
    return open.stream()
        .flatMap(one -> one.getSidesList().stream())
        .max(
            Comparator.comparingLong(SharedWrite::getWallMillis)
                .thenComparing(SharedWrite::getWriter))
        .map(SharedWrite::getText)
        .orElse("");
  }

  private void check(int round, String value, String newest) {
    Content all = CaxtonException.join(client.values().get(value));
    expect(value + ": messages", all.count("messages"), 2L * MESSAGES);
    expect(value + ": handled", all.texts("handled").size(), 2 * MESSAGES);
    expect(
        value + ": distinct messages handled",
        Set.copyOf(all.texts("handled")).size(),
        2 * MESSAGES);
    expect(value + ": motto", all.texts("motto"), List.of(newest));
    for (Side side : List.of(larger, smaller)) {
      expect(value + ": state of " + side.id(), side.counted(), (long) round * MESSAGES);
    }
    await(
        "the cluster to report the merge",
        () ->
            CaxtonException.join(client.cluster().incidents(ReadOptions.getDefaultInstance()))
                .getIncidentsList()
                .stream()
                .noneMatch(
                    row -> row.getOpen() && row.getKind() == IncidentKind.INCIDENT_KIND_MERGED));
  }

  private void expect(String what, Object is, Object must) {
    if (!is.equals(must)) {
      faults.add(what + " is " + is + ", not " + must);
    }
  }

  private void say(String line) {
    if (verbose) {
      progress.say(line);
    }
  }

  @Override
  public void close() {
    larger.close();
    smaller.close();
    client.close();
    bed.close();
  }
}
