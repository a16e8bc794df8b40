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
import io.caxton.v1.FieldChange;
import io.caxton.v1.SharedUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Calls that only add, which a healing merges as sums. Each sets one bit of a counter, so the
 * counters say which calls count.
 */
public final class SumsWorkload implements Workload {
  private static final int WORKERS_A_NODE = 2;
  private static final int PAUSE_MILLIS = 60;
  private static final int BITS = 40;

  /** Rarely: sums with a call that counts already are not merged as sums. */
  private static final int REPEAT_ONE_IN = 1_000;

  private static final Duration MERGED = Duration.ofSeconds(30);

  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @Override
  public String name() {
    return "sums";
  }

  @Override
  public String description() {
    return "increments counters on both sides of a network partition; each increment must apply"
        + " exactly once";
  }

  @Override
  public void setUp(Context context) {
    CaxtonClient client = context.client(Calls.TIMEOUT);
    Calls.untilAnswered(
        () -> client.values().declare(context.prefix(), Fields.mapOf(Fields.counter("bits"))));
  }

  @Override
  public List<Worker> workers(Context context) {
    return IntStream.range(0, WORKERS_A_NODE * context.nodes().size())
        .<Worker>mapToObj(i -> new Adder(context, i))
        .toList();
  }

  private final class Adder implements Worker {
    private final String value;
    private final int index;
    private final Caller caller;
    private final Tries tries;
    private final Pauses pace;
    private long number;

    Adder(Context context, int index) {
      value = context.prefix();
      this.index = index;
      caller = new Caller(context);
      Random random = context.random("adder-" + index);
      tries = new Tries(context, index, random, REPEAT_ONE_IN);
      pace = new Pauses(random, PAUSE_MILLIS);
    }

    @Override
    public void step() throws InterruptedException {
      String key = "w" + index + "-" + ++number / BITS;
      long bit = 1L << (number % BITS);
      SharedUpdate update =
          Fields.update(
              value,
              LongStream.of(3, bit, -1, -1, -1)
                  .mapToObj(amount -> Fields.at(key, Fields.add("bits", amount)))
                  .toArray(FieldChange[]::new));
      caller
          .change(
              "update",
              value,
              Operation.map("counter", key, "bit", bit),
              () -> tries.send(number, update),
              answer -> Operation.map("nodes", answer.getApart().getNodes()))
          .ifPresent(answer -> acknowledged.merge(key, bit, Long::sum));
      pace.pause();
    }
  }

  @Override
  public void drain(Context context) {
    CaxtonClient client = context.client(Calls.TIMEOUT);
    Supplier<Map<String, Long>> read =
        () -> counts(Calls.untilAnswered(() -> client.values().get(context.prefix())));
    Calls.untilPresent(MERGED, () -> Optional.of(read.get()).filter(this::hasAllAcknowledged));
    new Caller(context)
        .look("read", context.prefix(), null, read, counts -> Operation.map("counts", counts));
  }

  private static Map<String, Long> counts(Content value) {
    Map<String, Long> counts = new TreeMap<>();
    value.keys("bits").forEach(key -> counts.put(key, value.at(key).count("bits")));
    return counts;
  }

  private boolean hasAllAcknowledged(Map<String, Long> counts) {
    return acknowledged.entrySet().stream()
        .allMatch(bits -> (bits.getValue() & ~counts.getOrDefault(bits.getKey(), 0L)) == 0);
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new WellFormed(), new Statistics(), new SumsChecker());
  }
}
