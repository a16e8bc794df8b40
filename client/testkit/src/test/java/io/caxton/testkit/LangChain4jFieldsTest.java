package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import dev.langchain4j.agent.tool.Tool;
import dev.langchain4j.data.message.UserMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a replay restores in the fields of a tools object. */
class LangChain4jFieldsTest extends LangChain4jStateTestBase {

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
            LangChain4jFieldsTest.class.getName());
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
    var test = new LangChain4jFieldsTest();
    try {
      test.toolsObject = tools;
      String id =
          test.twice(script, () -> Map.of("value", "own"), all -> {}, all -> all.get("value"));
      System.out.println(name + ": " + test.result(id));
    } finally {
      test.closeAll();
    }
  }

  @Test
  void shouldSkipTheChangesOfAFieldThatHasBecomeTransient() {
    var first = new AtomicBoolean(true);
    toolsObject =
        () ->
            first.getAndSet(false)
                ? new Collecting(new ArrayList<>(), Object::new)
                : new Forgetting();
    assertThat(result(twice("add", Map::of, parameters -> {}, parameters -> "done")))
        .isEqualTo("done");
  }

  static final class Forgetting {
    final transient List<Object> items = new ArrayList<>();

    @Tool
    void add() {
      fail("the recorded tool ran again");
    }
  }
}
