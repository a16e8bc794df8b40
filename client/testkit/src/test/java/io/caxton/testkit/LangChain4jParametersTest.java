package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.invocation.InvocationParameters;
import dev.langchain4j.service.AiServices;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.langchain4j.RecordedModel;
import io.caxton.client.langchain4j.RecordedTools;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a new tool call finds in the invocation parameters after a replay. */
class LangChain4jParametersTest extends LangChain4jStateTestBase {

  private record Hold(String id, List<LangChain4jProgram.Order> orders) {}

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
  void shouldRejectAChangeInsideALibrarysValue() {
    String id =
        twice(
            "read",
            () -> Map.of("value", new BitSet()),
            parameters -> parameters.<BitSet>get("value").set(1),
            parameters -> "done");

    assertThat(ended(id).getFailuresList().getLast().getMessage()).contains("cannot be restored");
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
