package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.P;
import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A replay restores a random object graph with the same identities, or is rejected. */
class LangChain4jGraphTest extends RunTestBase {
  private static final List<Object> KEYS = List.of(1, "1", "a", "a/child");

  record Pair(Object left, Object right) {}

  static final class Node {
    /** Orders a set for the test, while its members look alike at the first level. */
    final long[] id;

    Object parent;
    Object child;
    int count;

    Node(long id) {
      this.id = new long[] {id};
    }
  }

  record Tools(List<Object> held) {
    @Tool
    void mutate(@P(name = "n", value = "seed") int seed, InvocationParameters parameters) {
      Random random = new Random(seed);
      // Objects stay in the pool after they are unlinked.
      List<Object> pool = reachable(List.of(held, parameters.get("a"), parameters.get("b")));
      for (int i = 0; i < 8; i++) {
        Object one = pick(pool, random);
        Object other = pick(pool, random);
        switch (random.nextInt(8)) {
          case 0 -> link(one, other, random);
          case 1 -> link(one, unlink(other, random), random);
          case 2 -> {
            Object first = unlink(one, random);
            link(one, unlink(other, random), random);
            link(other, first, random);
          }
          case 3 -> {
            parts(one).forEach(part -> link(part, "changed", random));
            unlink(one, random);
          }
          case 4 -> parameters.put("b", one);
          default -> {
            pool.add(create(other, random));
            link(one, pool.getLast(), random);
          }
        }
      }
    }
  }

  @Test
  void shouldRestoreTheSameGraphOrRejectTheReplay() {
    long seed = Long.getLong("caxton.seed", new Random().nextInt());
    int graphs = Integer.getInteger("caxton.graphs", 8);
    System.out.println("-Dcaxton.seed=" + seed + " -Dcaxton.graphs=" + graphs);
    Map<Long, String> first = new ConcurrentHashMap<>();
    agent(
        "q",
        task -> {
          long own = Long.parseLong(task.payload().toStringUtf8());
          String graph = converse(task.recorded(), new Random(own));
          if (first.putIfAbsent(own, graph) == null) {
            throw new IllegalStateException("replay");
          }
          return bytes(graph);
        });
    List<String> ids =
        LongStream.range(seed, seed + graphs)
            .mapToObj(own -> submit(retried("q", 2).setPayload(bytes("" + own))))
            .toList();

    int rejected = 0;
    List<Long> wrong = new ArrayList<>();
    for (int i = 0; i < graphs; i++) {
      Task task = ended(ids.get(i));
      if (task.getState() != TaskState.TASK_STATE_COMPLETED) {
        assertThat(task.getFailuresList().getLast().getMessage()).contains("cannot be restored");
        rejected++;
      } else if (!task.getResult().toStringUtf8().equals(first.get(seed + i))) {
        wrong.add(seed + i);
      }
    }
    System.out.println(rejected + " rejected, " + wrong.size() + " wrong");
    assertThat(wrong).as("seeds with another graph").isEmpty();
    assertThat(rejected).isLessThanOrEqualTo(1 + graphs / 3);
  }

  private static String converse(Run run, Random random) {
    var tools = new Tools(new ArrayList<>());
    var parameters = new InvocationParameters(Map.of("a", new LinkedHashMap<>(), "b", new Node(0)));
    var recorded = RecordedTools.list(run, EffectPolicy.REPEAT, tools);
    List<Object> kept = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      tools.mutate(random.nextInt(), parameters);
      tools.mutate(random.nextInt(), parameters);
      kept.addAll(reachable(List.of(tools.held(), parameters.get("a"), parameters.get("b"))));
      var model =
          new LangChain4jProgram("mutate:" + random.nextInt() + " mutate:" + random.nextInt());
      AiServices.builder(LangChain4jProgram.Assistant.class)
          .chatModel(new RecordedModel(run, "model" + i, model, EffectPolicy.REPEAT))
          .tools(recorded)
          .build()
          .chat("hello", parameters);
    }
    return describe(reachable(List.of(kept, parameters.get("b"))));
  }

  private static Object create(Object other, Random random) {
    return switch (random.nextInt(7)) {
      case 0 -> new ArrayList<>(List.of(other));
      case 1 -> new LinkedHashMap<>();
      case 2 -> new HashSet<>(List.of(new Node(random.nextLong()), new Node(random.nextLong())));
      case 3 -> new Pair("value", random.nextBoolean() ? other : 1);
      default -> new Node(random.nextLong());
    };
  }

  @SuppressWarnings("unchecked")
  private static void link(Object holder, Object part, Random random) {
    switch (holder) {
      case Node node -> {
        node.child = part;
        node.count++;
      }
      case List<?> list -> ((List<Object>) list).add(random.nextInt(list.size() + 1), part);
      case Map<?, ?> map -> ((Map<Object, Object>) map).put(pick(KEYS, random), part);
      case Set<?> set when part instanceof Node -> ((Set<Object>) set).add(part);
      case null, default -> {}
    }
    if (part instanceof Node node && random.nextBoolean()) {
      node.parent = holder;
    }
  }

  private static Object unlink(Object holder, Random random) {
    List<?> parts = parts(holder);
    if (parts.isEmpty()) {
      return null;
    }
    int index = holder instanceof Node ? 0 : random.nextInt(parts.size());
    switch (holder) {
      case Node node -> node.child = null;
      case List<?> list -> list.remove(index);
      case Map<?, ?> map -> map.remove(List.copyOf(map.keySet()).get(index));
      case Set<?> set -> set.remove(parts.get(index));
      default -> {}
    }
    return parts.get(index);
  }

  private static Object pick(List<Object> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }

  private static List<?> parts(Object value) {
    return switch (value) {
      case Node node -> Arrays.asList(node.child, node.parent, node.count, node.id[0]);
      case Pair pair -> Arrays.asList(pair.left(), pair.right());
      case List<?> list -> new ArrayList<>(list);
      case Map<?, ?> map -> new ArrayList<>(map.values());
      case Set<?> set ->
          set.stream().sorted(Comparator.comparingLong(node -> ((Node) node).id[0])).toList();
      case null, default -> List.of();
    };
  }

  private static List<Object> reachable(List<Object> roots) {
    var seen = new IdentityHashMap<Object, Object>();
    List<Object> found = new ArrayList<>();
    for (int i = -1; i < found.size(); i++) {
      for (Object part : i < 0 ? roots : parts(found.get(i))) {
        if (part != null && !(part instanceof Comparable) && seen.put(part, part) == null) {
          found.add(part);
        }
      }
    }
    return found;
  }

  private static String describe(List<Object> all) {
    var names = new IdentityHashMap<Object, Object>();
    all.forEach(value -> names.put(value, value.getClass().getSimpleName() + names.size()));
    return all.stream()
        .map(
            value ->
                List.of(
                    names.get(value),
                    value instanceof Map<?, ?> map
                        ? map.keySet().stream().map(KEYS::indexOf).toList()
                        : "",
                    parts(value).stream().map(part -> names.getOrDefault(part, part)).toList()))
        .toList()
        .toString();
  }
}
