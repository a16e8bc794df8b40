import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.ChildFailed;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.KeyedState;
import io.caxton.client.durable.Pending;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import java.io.FileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/** A released user's durable functions. Never change a handler; README.md explains why. */
public record JavaProgram(String queue, DurableRun run) {
  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Cash(long cents) implements Payment {}

  record Account(String number) {}

  enum Size {
    LARGE
  }

  record Parcel(
      String text,
      Instant sent,
      Duration transit,
      Optional<String> note,
      Size size,
      UUID sender,
      BigDecimal price,
      Map<String, Double> weights,
      List<Payment> payments) {}

  private static final String PHASE = System.getenv("PHASE");
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration DECADES = Duration.ofDays(90 * 365);
  private static final Parcel PARCEL =
      new Parcel(
          "Grüße 🙂",
          Instant.parse("2001-02-03T04:05:06.007Z"),
          Duration.ofMillis(90_500),
          Optional.empty(),
          Size.LARGE,
          new UUID(0, 7),
          new BigDecimal("19.99"),
          new TreeMap<>(Map.of("net", 0.1, "gross", 2.0)),
          List.of(new Card("4242"), new Cash((1L << 53) + 1)));
  private static final Workflow<Parcel, Parcel> ECHO =
      Workflow.of("echo", Parcel.class, Parcel.class);
  private static final Workflow<Parcel, Object> SLOW =
      Workflow.of("slow", Parcel.class, Object.class);
  private static final Workflow<Parcel, String> UNDO =
      Workflow.of("undo", Parcel.class, String.class);
  private static final KeyedMethod<Account, String, String> APPEND =
      KeyedAgent.of("wallet", Account.class, new Account(""))
          .method("append", String.class, String.class);

  String visit(String point, String key) {
    try (FileWriter file = new FileWriter(System.getenv("CALLS"), UTF_8, true)) {
      file.write(queue + " " + point + " " + key + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (point.equals("hang") && PHASE.equals("start")) {
      new Semaphore(0).acquireUninterruptibly();
    }
    return point + " in " + PHASE;
  }

  EffectCall<String> send(String point) {
    return call -> visit(point, call.idempotencyKey());
  }

  String effect(String point) {
    return run.effect(point, String.class, send(point));
  }

  Parcel parcel(String key) {
    visit("parcel", key);
    return PARCEL;
  }

  String reject(String key) {
    throw new FinalFailure(visit("reject", key));
  }

  static boolean fails(Class<? extends RuntimeException> expected, Runnable operation) {
    try {
      operation.run();
      return false;
    } catch (StepFailed | EffectFailed | ChildFailed e) {
      return expected.isInstance(e);
    }
  }

  Object steps() {
    return List.of(
        run.step("typed", Parcel.class, () -> parcel("")).equals(PARCEL),
        fails(StepFailed.class, () -> run.step("failed", String.class, () -> reject(""))),
        run.scope(1).step("load", byte[].class, () -> visit("load", "").getBytes(UTF_8)),
        run.now("now"),
        run.uuid("uuid"),
        run.random("random").nextInt(),
        run.version("version", 2),
        run.step(
            "outer",
            Object.class,
            () -> List.of(effect("inner"), visit("hang", ""), effect("late"))));
  }

  Object effects() {
    EffectPolicy retried = EffectPolicy.REPEAT.tries(3, Duration.ofMillis(1));
    EffectCall<String> flaky =
        call -> {
          String result = visit("try-" + call.number(), call.idempotencyKey());
          if (call.number() == 1) {
            throw new IllegalStateException(result);
          }
          return result;
        };
    return List.of(
        run.effect("typed", Parcel.class, call -> parcel(call.idempotencyKey())).equals(PARCEL),
        fails(
            EffectFailed.class,
            () ->
                run.effect("failed", String.class, retried, call -> reject(call.idempotencyKey()))),
        run.effect("flaky", String.class, retried, flaky),
        run.scope("item").effect("pay", String.class, send("hang")),
        effect("late"));
  }

  Object held() {
    return run.effect(
        "pay",
        String.class,
        EffectPolicy.holdFor("finance"),
        call -> {
          throw new SocketTimeoutException(visit("time-out", call.idempotencyKey()));
        });
  }

  Object unknown() {
    return run.effect("pay", String.class, EffectPolicy.holdFor("finance"), send("hang"));
  }

  Object lookup() {
    EffectPolicy policy =
        run.askOtherSide(
            String.class, call -> Optional.of(visit("look-up", call.idempotencyKey())));
    return run.effect("pay", String.class, policy, send("hang"));
  }

  Object sleeps() {
    run.sleep("short", Duration.ofMillis(1));
    run.sleep("long", DAY);
    return effect("late");
  }

  Object signals() {
    return List.of(
        run.signal("first", "early", Account.class),
        run.signal("missed", "go", Duration.ofMillis(1)),
        run.signal("go", "go", Account.class),
        run.signal("buffered", "early", Account.class));
  }

  Object children() {
    return List.of(
        run.call("done", ECHO, PARCEL).equals(PARCEL),
        fails(ChildFailed.class, () -> run.call("failed", function("broken"), "")),
        run.call("running", SLOW, PARCEL));
  }

  Object cancelled() {
    run.onCancel("undo", UNDO, PARCEL);
    return run.signal("never", "never", Account.class);
  }

  Object parallel() {
    Pending<?> decided =
        run.any(
            "decided",
            run.startSleep("limit", DECADES),
            run.startStep("load", String.class, () -> visit("load", "")));
    var paid = run.startEffect("pay", String.class, send("pay"));
    var go = run.startSignal("go", "go", Account.class);
    var question = run.startQuestion("question", Ask.of("Continue?"));
    run.all("all", paid, go, run.startSleep("nap", DAY), question);
    return List.of(decided.get(), paid.get(), go.get(), question.get().expired());
  }

  Object race() {
    Pending<Void> limit = run.startSleep("limit", DECADES);
    Pending<?> winner = run.any("any", limit, run.startSignal("go", "go", Account.class));
    limit.cancel();
    return winner.get();
  }

  Object questions() {
    return List.of(
        run.approve("answered", "Ship early?", PARCEL),
        run.ask("expired", Ask.of("Ignore this?").within(DAY, "no")).expired());
  }

  Object approval() {
    return run.approve("open", Ask.of("Ship?").to("support").permits(PARCEL));
  }

  Object untyped() {
    NewTask child =
        NewTask.newBuilder().setQueue("delegate").setPayload(ByteString.copyFromUtf8("{}")).build();
    return List.of(
        run.untyped().textEffect("text", EffectPolicy.REPEAT, send("text")),
        run.untyped()
            .ask("ask", NewQuestion.newBuilder().setText("Ship early?").build())
            .getAnswer(),
        run.untyped().delegate("child", child).toStringUtf8());
  }

  String append(KeyedState<Account> state, String digit) {
    state.update(old -> new Account(old.number() + digit));
    run.step("load", () -> visit("load-" + digit, ""));
    if (digit.equals("2")) {
      effect("hang");
    }
    return state.get().number();
  }

  Object keyed() {
    Workflow<String, String> method = APPEND.forKey("Grüße/1");
    var calls = Stream.of("1", "2", "3").map(digit -> run.start(digit, method, digit)).toList();
    return List.of(run.all("all", calls), run.call("4", method, "4"));
  }

  static Workflow<Object, Object> function(String name) {
    return Workflow.of(name, Object.class, Object.class);
  }

  static void serve(Worker.Builder worker, String name, Function<JavaProgram, Object> handler) {
    worker.handle(function(name), (run, input) -> handler.apply(new JavaProgram(name, run)));
  }

  public static void main(String[] args) throws Exception {
    CaxtonClient client =
        CaxtonClient.builder()
            .addresses(System.getenv("CAXTON_ADDRESSES"))
            .fleet(System.getenv("CAXTON_FLEET"))
            .build();
    Worker.Builder worker =
        Worker.builder(client)
            .concurrency(32)
            .lease(Duration.ofMinutes(2))
            .handle(ECHO, (run, parcel) -> parcel)
            .handle(
                SLOW,
                (run, parcel) ->
                    List.of(parcel.equals(PARCEL), new JavaProgram("slow", run).effect("hang")))
            .handle(
                UNDO,
                (run, parcel) ->
                    new JavaProgram("undo", run).visit("undo", "" + parcel.equals(PARCEL)))
            .handle(
                APPEND, (run, state, digit) -> new JavaProgram("wallet", run).append(state, digit));
    serve(worker, "broken", program -> program.reject(""));
    serve(worker, "delegate", program -> program.effect("hang"));
    serve(worker, "steps", JavaProgram::steps);
    serve(worker, "effects", JavaProgram::effects);
    serve(worker, "held", JavaProgram::held);
    serve(worker, "unknown", JavaProgram::unknown);
    serve(worker, "lookup", JavaProgram::lookup);
    serve(worker, "sleeps", JavaProgram::sleeps);
    serve(worker, "signals", JavaProgram::signals);
    serve(worker, "children", JavaProgram::children);
    serve(worker, "cancelled", JavaProgram::cancelled);
    serve(worker, "parallel", JavaProgram::parallel);
    serve(worker, "race", JavaProgram::race);
    serve(worker, "questions", JavaProgram::questions);
    serve(worker, "approval", JavaProgram::approval);
    serve(worker, "untyped", JavaProgram::untyped);
    serve(worker, "keyed", JavaProgram::keyed);
    LangChain4jAgents.serve(client, worker);
    worker.start().awaitStopped();
  }
}
