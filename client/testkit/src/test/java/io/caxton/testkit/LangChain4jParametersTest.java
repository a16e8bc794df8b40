package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.data.message.UserMessage;
import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import io.caxton.v1.TaskState;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a new tool call finds in the invocation parameters after a replay. */
class LangChain4jParametersTest extends RunTestBase {

  private record Hold(String id, List<LangChain4jProgram.Order> orders) {}

  private record Session(Object connection) {}

  private static final class Cart {
    private final String owner;
    private final List<Integer> items = new ArrayList<>();
    private int count;

    Cart(String owner) {
      this.owner = owner;
    }

    @Tool
    void add() {
      items.add(count++);
    }

    @Override
    public String toString() {
      return owner + count + items;
    }
  }

  private Executor threads = Runnable::run;
  private Supplier<Object> toolsObject;
  private volatile LiveRun pass;

  record Tools(Object value, Consumer<InvocationParameters> reader) {
    @Tool
    void write(InvocationParameters parameters) {
      parameters.put("value", value);
    }

    @Tool
    void read(InvocationParameters parameters) {
      reader.accept(parameters);
    }
  }

  /** The first attempt ends between the two tools, because the model names an unknown one. */
  private String replay(Object value, Consumer<InvocationParameters> reader) {
    var model = new LangChain4jProgram("write", "missing", "read");
    agent(
        "q",
        task ->
            bytes(
                AiServices.builder(LangChain4jProgram.Assistant.class)
                    .chatModel(
                        new RecordedModel(task.recorded(), "model", model, EffectPolicy.REPEAT))
                    .tools(
                        RecordedTools.list(
                            task.recorded(), EffectPolicy.REPEAT, new Tools(value, reader)))
                    .build()
                    .chat("hello", new InvocationParameters())
                    .content()));
    return submit(retried("q", 2));
  }

  @Test
  void shouldRestoreNestedRecords() {
    Hold hold = new Hold("h", List.of(new LangChain4jProgram.Order(null, 5)));

    result(
        replay(hold, parameters -> called(hold.equals(parameters.get("value")) ? "held" : "paid")));

    assertThat(calls).containsExactly("held");
  }

  @Test
  void shouldLetAToolRebuildALostValue() {
    result(
        replay(
            new Session(new Object()),
            parameters -> {
              if (!parameters.containsKey("value")) {
                parameters.put("value", new Session("rebuilt"));
              }
              called(parameters.<Session>get("value").connection().toString());
            }));

    assertThat(calls).containsExactly("rebuilt");
  }

  @Test
  void shouldRejectACollectionThatLostAnElement() {
    var mixed = new ArrayList<>(List.of("plain", new Object()));

    assertRejected(replay(mixed, parameters -> called(parameters.get("value").toString())));
    assertThat(calls).isEmpty();
  }

  @Test
  void shouldRestoreObjectsAndChangesInPlaceButLeaveASharedObjectAlone() {
    List<String> ledger = new ArrayList<>();
    String id =
        twice(
            "read read",
            () ->
                Map.of(
                    "cart",
                    new Cart("ann"),
                    "ledger",
                    ledger,
                    "stock",
                    new HashMap<>(Map.of("tea", 1))),
            parameters -> {
              parameters.<Cart>get("cart").add();
              ((Cart) parameters.asMap().computeIfAbsent("value", name -> new Cart("bob"))).add();
              parameters.put(
                  "both", List.of(parameters.<Cart>get("cart"), parameters.<Cart>get("value")));
              parameters.<Map<String, Integer>>get("stock").remove("tea");
              ledger.add("paid");
              if (ledger.size() == 2) {
                throw new IllegalStateException("after the changes");
              }
            },
            parameters -> {
              parameters.<Cart>get("cart").add();
              return parameters.get("both") + " " + parameters.get("stock");
            });

    assertThat(result(id)).isEqualTo("[ann3[0, 1, 2], bob2[0, 1]] {}");
    assertThat(ledger).hasSize(2);
  }

  @Test
  void shouldRestoreAToolsObjectThatIsAParameter() {
    String id =
        twice(
            "add add",
            () -> Map.of("tools", new Cart("ann")),
            parameters -> {},
            parameters -> parameters.get("tools").toString());

    assertThat(result(id)).isEqualTo("ann2[0, 1]");
  }

  @Test
  void shouldRejectAHandlerThatReadsALostValue() {
    assertRejected(
        twice(
            "write",
            Map::of,
            parameters -> {},
            parameters -> "" + parameters.containsKey("value")));
  }

  @Test
  void shouldRestoreChangesInPlaceByOverlappingTools() {
    var both = new Phaser(2);
    threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    String id =
        twice(
            "read read",
            () -> Map.of("value", new AtomicInteger(), "log", new CopyOnWriteArrayList<>()),
            parameters -> {
              both.arriveAndAwaitAdvance();
              parameters.<List<String>>get("log").add("paid");
              called("paid " + parameters.<AtomicInteger>get("value").incrementAndGet());
            },
            parameters -> parameters.get("value") + " " + parameters.get("log"));

    assertThat(result(id)).isEqualTo("2 [paid, paid]");
    assertThat(calls).hasSize(2);
  }

  @Test
  void shouldRejectAChangeThatAnInterruptedToolHadAPartIn() {
    var interrupted = new AtomicBoolean();
    var both = new Phaser(2);
    threads = closing(Executors.newVirtualThreadPerTaskExecutor());
    String id =
        twice(
            "read read",
            () -> Map.of("value", new AtomicInteger()),
            parameters -> {
              int count = parameters.<AtomicInteger>get("value").incrementAndGet();
              both.awaitAdvance(Math.min(0, both.arrive()));
              if (count == 1 && !interrupted.getAndSet(true)) {
                throw pass.fail(new IllegalStateException("interrupted"));
              }
            },
            parameters -> "done");

    assertThat(ended(id).getFailuresList().toString()).contains("one at a time");
  }

  @Test
  void shouldRestoreTheFieldsOfAToolsObject() {
    var cart = new AtomicReference<Cart>();
    toolsObject = () -> cart.updateAndGet(old -> new Cart("ann"));

    assertThat(result(twice("add add", Map::of, parameters -> {}, parameters -> cart.toString())))
        .isEqualTo("ann2[0, 1]");
  }

  @Test
  void shouldSkipTransientFieldsAndALazyClient() {
    var tools = new AtomicReference<Caching>();
    toolsObject = () -> tools.updateAndGet(old -> new Caching());

    assertThat(
            result(
                twice(
                    "add add",
                    Map::of,
                    parameters -> {},
                    parameters -> tools.get().count + " " + tools.get().paid)))
        .isEqualTo("2 true");
  }

  @Test
  void shouldRejectAFieldThatIsTooLarge() {
    assertFieldRejected("x".repeat(300_000));
  }

  @Test
  void shouldRejectAFieldThatGainedSomethingOtherThanData() {
    assertFieldRejected(new Object());
  }

  @Test
  void shouldNotTakeALibrarysValueForAClient() {
    toolsObject = Remembering::new;
    String id = twice("add", Map::of, parameters -> {}, parameters -> "done");

    assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("transient");
  }

  static final class Remembering {
    UserMessage last;

    @Tool
    void add() {
      last = UserMessage.from("paid");
    }
  }

  @Test
  void shouldNotConfuseObjectsThatConcurrentToolsMove() {
    threads = closing(Executors.newCachedThreadPool());
    String id =
        twice(
            "read ".repeat(8).trim(),
            () ->
                Map.of(
                    "rows",
                    new CopyOnWriteArrayList<>(
                        IntStream.range(0, 9)
                            .mapToObj(n -> new StringBuilder().append(n))
                            .toList())),
            parameters -> {
              List<StringBuilder> rows = parameters.get("rows");
              synchronized (rows) {
                rows.getFirst().append('!');
                Collections.rotate(rows, -1);
              }
            },
            parameters -> parameters.get("rows").toString());

    if (ended(id).getState() == TaskState.TASK_STATE_COMPLETED) {
      assertThat(result(id)).isEqualTo("[8, 0!, 1!, 2!, 3!, 4!, 5!, 6!, 7!]");
    } else {
      assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("cannot be restored");
    }
  }

  @Test
  void shouldRejectAChangeInsideALibrarysValue() {
    String id =
        twice(
            "read",
            () -> Map.of("value", new BitSet()),
            parameters -> parameters.<BitSet>get("value").set(1),
            parameters -> "done");

    assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("cannot be restored");
  }

  private void assertFieldRejected(Object item) {
    toolsObject = () -> new Collecting(new ArrayList<>(), () -> item);
    String id = twice("add", Map::of, parameters -> {}, parameters -> "done");

    assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("items", "transient");
  }

  @Test
  void shouldCreateALazyClientAgain() {
    toolsObject = Caching::new;

    assertThat(result(twice("add, missing, add", Map::of, parameters -> {}, parameters -> "done")))
        .isEqualTo("done");
  }

  @Test
  void shouldRejectAFlagThatHidesAMissingClient() {
    toolsObject = Caching::new;

    assertThat(
            ended(twice("add, missing, use", Map::of, parameters -> {}, parameters -> "done"))
                .getFailuresList()
                .getLast()
                .getMessage())
        .contains("Declare that flag transient");
  }

  record Collecting(List<Object> items, Supplier<Object> source) {
    @Tool
    void add() {
      items.add(source.get());
    }
  }

  static final class Caching {
    final transient List<Object> cache = new ArrayList<>();
    Session client;
    boolean paid;
    int count;

    @Tool
    void add() {
      if (client == null) {
        client = new Session(new Object());
      }
      cache.add(new Object());
      paid = true;
      count++;
    }

    @Tool
    String use() {
      return paid ? client.toString() : "closed";
    }
  }

  @Test
  void shouldLeaveTheSingletonOfANewProcessAlone() {
    var passes = new AtomicInteger();
    // With another class, the second singleton is as unknown as it would be in a new process.
    List<String> restarted = new CopyOnWriteArrayList<>();
    String id =
        twice(
            "read read",
            () ->
                Map.of(
                    "audit",
                    passes.incrementAndGet() == 1 ? new ArrayList<>() : restarted,
                    "cart",
                    new Cart("ann")),
            parameters -> {
              parameters.<List<String>>get("audit").add("paid");
              parameters.<Cart>get("cart").add();
            },
            parameters -> parameters.get("cart").toString());

    assertThat(result(id)).isEqualTo("ann2[0, 1]");
    assertThat(restarted).isEmpty();
    assertThat(passes).hasValue(3);
  }

  @Test
  void shouldFindSetMembersWhoseTextDiffersBetweenPasses() {
    String id =
        twice(
            "read",
            () -> Map.of("set", Set.of(new int[] {1}, new int[] {2})),
            parameters -> parameters.<Set<int[]>>get("set").forEach(cell -> cell[0] *= 10),
            parameters ->
                "" + parameters.<Set<int[]>>get("set").stream().mapToInt(cell -> cell[0]).sum());

    assertThat(result(id)).isEqualTo("30");
  }

  @Test
  void shouldKeepTheResultOfAToolThatStoresALongChain() {
    Session chain = null;
    for (int i = 0; i < 100_000; i++) {
      chain = new Session(chain);
    }

    assertRejected(replay(chain, parameters -> called("" + parameters.containsKey("value"))));
  }

  @Test
  void shouldRejectAWrappedMapThatWouldLoseItsComparator() {
    var headers =
        Collections.unmodifiableMap(new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER));

    assertRejected(replay(headers, parameters -> called("" + parameters.containsKey("value"))));
  }

  @Test
  @Tag("long")
  void shouldWarnOncePerRunIfTheOperatorAllowsLostChanges() throws Exception {
    String output = loseChanges("warn");

    assertThat(output).contains("client: own", "cache: own", "flag: own");
    assertThat(output.lines().filter(line -> line.contains("continues because"))).hasSize(3);
    assertThat(loseChanges("yes"))
        .contains("CAXTON_LOST_CHANGES is invalid: 'yes' must be fail or warn");
  }

  private static String loseChanges(String setting) throws Exception {
    var worker =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            LangChain4jParametersTest.class.getName());
    worker.environment().put("CAXTON_LOST_CHANGES", setting);
    try (var output = worker.redirectErrorStream(true).start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Runs in its own process, because a JVM cannot change its environment. */
  public static void main(String[] args) throws Exception {
    lose("client", "write write", null);
    lose("cache", "add add", () -> new Collecting(new ArrayList<>(), Object::new));
    lose("flag", "add, missing, use", Caching::new);
  }

  private static void lose(String name, String script, Supplier<Object> tools) throws Exception {
    var test = new LangChain4jParametersTest();
    try {
      test.toolsObject = tools;
      String id =
          test.twice(script, () -> Map.of("value", "own"), all -> {}, all -> all.get("value"));
      System.out.println(name + ": " + test.result(id));
    } finally {
      test.closeAll();
    }
  }

  /** The first attempt fails after the conversation, and the second returns the report. */
  private String twice(
      String script,
      Supplier<Map<String, Object>> initial,
      Consumer<InvocationParameters> tool,
      Function<InvocationParameters, String> report) {
    var model = new LangChain4jProgram(script.split(", "));
    var passes = new AtomicInteger();
    agent(
        "q",
        task -> {
          pass = (LiveRun) task.recorded();
          var parameters = new InvocationParameters(initial.get());
          AiServices.builder(LangChain4jProgram.Assistant.class)
              .chatModel(new RecordedModel(task.recorded(), "model", model, EffectPolicy.REPEAT))
              .tools(
                  RecordedTools.list(
                      task.recorded(),
                      EffectPolicy.REPEAT,
                      toolsObject != null
                          ? toolsObject.get()
                          : parameters.<Object>getOrDefault(
                              "tools", new Tools(new Object(), tool))))
              .executeToolsConcurrently(threads)
              .build()
              .chat("hello", parameters);
          if (passes.incrementAndGet() == 1) {
            throw new IllegalStateException("replay");
          }
          return bytes(report.apply(parameters));
        });
    return submit(retried("q", script.contains("missing") ? 3 : 2));
  }

  private void assertRejected(String id) {
    assertThat(ended(id).getFailuresList().getLast().getMessage())
        .contains(
            "tool 'write'", "parameter 'value'", "Keep only data", "CAXTON_LOST_CHANGES=warn");
  }

  @Test
  void shouldRejectAToolThatGoesOnWithoutALostValue() {
    assertRejected(
        replay(new Object(), parameters -> called("" + parameters.containsKey("value"))));
  }
}
