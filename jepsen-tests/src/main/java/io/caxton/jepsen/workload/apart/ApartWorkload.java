package io.caxton.jepsen.workload.apart;

import io.caxton.client.CaxtonClient;
import io.caxton.client.value.Content;
import io.caxton.client.value.Fields;
import io.caxton.jepsen.checker.Checker;
import io.caxton.jepsen.checker.Statistics;
import io.caxton.jepsen.checker.WellFormed;
import io.caxton.jepsen.history.Operation;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Calls;
import io.caxton.jepsen.workload.Context;
import io.caxton.jepsen.workload.Pauses;
import io.caxton.jepsen.workload.Workload;
import io.caxton.state.value.VersionVectors;
import io.caxton.v1.SharedUpdate;
import io.caxton.v1.UpdateValuesResponse;
import io.caxton.v1.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Workers that each prefer one node, in whichever part that is, and try others with the same call.
 */
public final class ApartWorkload implements Workload {
  private static final int WORKERS_A_NODE = 2;
  private static final int PAUSE_MILLIS = 60;
  private static final int REPEAT_ONE_IN = 8;
  private static final Duration MERGED = Duration.ofSeconds(30);

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  @Override
  public String name() {
    return "apart";
  }

  @Override
  public String description() {
    return "updates a shared value on both sides of a network partition; updates must apply once,"
        + " in causal order";
  }

  @Override
  public void setUp(Context context) {
    CaxtonClient client = context.client(Calls.TIMEOUT);
    Calls.untilAnswered(
        () ->
            client
                .values()
                .declare(
                    context.prefix(),
                    Fields.counter("count"),
                    Fields.list("list"),
                    Fields.set("set")));
  }

  @Override
  public List<Worker> workers(Context context) {
    return IntStream.range(0, WORKERS_A_NODE * context.nodes().size())
        .<Worker>mapToObj(i -> new Updater(context, i))
        .toList();
  }

  private final class Updater implements Worker {
    private final Context context;
    private final int index;
    private final Caller caller;
    private final Tries tries;
    private final Pauses pace;
    private long number;
    private String last = "";
    private UpdateValuesResponse lastAnswer = UpdateValuesResponse.getDefaultInstance();

    Updater(Context context, int index) {
      this.context = context;
      this.index = index;
      caller = new Caller(context);
      Random random = context.random("updater-" + index);
      tries = new Tries(context, index, random, REPEAT_ONE_IN);
      pace = new Pauses(random, PAUSE_MILLIS);
    }

    @Override
    public void step() throws InterruptedException {
      String id = "w" + index + "-" + ++number;
      SharedUpdate update =
          Fields.update(
              context.prefix(),
              Fields.add("count", 1),
              Fields.append("list", id),
              Fields.insert("set", id),
              Fields.remove("set", last));
      caller
          .change(
              "update",
              context.prefix(),
              Operation.map("id", id, "last", last),
              () -> tries.send(number, update),
              answer ->
                  Operation.map(
                      "nodes",
                      answer.getApart().getNodes(),
                      "saw_last",
                      tries.once() && sawLast(answer)))
          .ifPresent(
              answer -> {
                acknowledged.add(id);
                last = id;
                lastAnswer = answer;
              });
      pace.pause();
    }

    /** By what the two answers say of themselves. */
    private boolean sawLast(UpdateValuesResponse answer) {
      VersionVector seen = answer.getApart().getVersion();
      if (lastAnswer.hasApart()) {
        return VersionVectors.has(seen, lastAnswer.getApart().getVersion().getDotsList().getLast());
      }
      return lastAnswer.hasApplied()
          && (answer.hasApplied() || lastAnswer.getApplied().getPosition() <= seen.getPosition());
    }
  }

  @Override
  public void drain(Context context) {
    CaxtonClient client = context.client(Calls.TIMEOUT);
    Supplier<Content> read = () -> Calls.untilAnswered(() -> client.values().get(context.prefix()));
    Calls.untilPresent(
        MERGED,
        () ->
            Optional.of(read.get())
                .filter(value -> Set.copyOf(value.texts("list")).containsAll(acknowledged)));
    new Caller(context)
        .look(
            "read",
            context.prefix(),
            null,
            read,
            value ->
                Operation.map(
                    "count",
                    value.count("count"),
                    "list",
                    value.texts("list"),
                    "set",
                    value.texts("set")));
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new WellFormed(), new Statistics(), new MergeChecker());
  }
}
