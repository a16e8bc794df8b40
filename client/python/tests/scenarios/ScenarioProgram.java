import static java.nio.charset.StandardCharsets.UTF_8;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.codec.Codec;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.RunCancelled;
import io.caxton.client.durable.RunFailed;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.StepPolicy;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import java.io.BufferedReader;
import java.io.FileWriter;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** The Java SDK's side of the scenarios. README.md describes the protocol. */
public final class ScenarioProgram {
  record Job(String folder) {}

  record Sizes(int step, int result) {}

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Cash(long cents) implements Payment {}

  record Parcel(
      String text,
      byte[] data,
      Instant sent,
      Duration transit,
      Optional<String> note,
      Map<String, Double> weights,
      List<Payment> payments) {}

  private static final Duration SHORT = Duration.ofSeconds(1);
  private static final Workflow<Job, Long> PACK = Workflow.of("pack", Job.class, Long.class);
  private static final Workflow<Parcel, Parcel> ECHO =
      Workflow.of("echo", Parcel.class, Parcel.class);

  static long visit(Job job, String point, String detail) throws Exception {
    long pid = ProcessHandle.current().pid();
    try (FileWriter file = new FileWriter(job.folder() + "/" + point, UTF_8, true)) {
      file.write(pid + " " + detail + "\n");
    }
    while (Files.exists(Path.of(job.folder(), point + ".hold"))) {
      Thread.sleep(50);
    }
    return pid;
  }

  static Object order(DurableRun run, Job job) throws Exception {
    try {
      visit(job, "start", "");
      long load = run.step("load", Long.class, () -> visit(job, "load", ""));
      visit(job, "loaded", "");
      long pay = run.effect("pay", Long.class, call -> visit(job, "pay", call.idempotencyKey()));
      visit(job, "paid", "");
      run.sleep("settle", Duration.ofMillis(100));
      long pack = run.call("pack", PACK, job);
      visit(job, "end", "");
      return Map.of("load", load, "pay", pay, "pack", pack);
    } finally {
      visit(job, "exit", "");
    }
  }

  static Object pack(DurableRun run, Job job) {
    return run.step("pack", Long.class, () -> visit(job, "pack", ""));
  }

  static Object block(DurableRun run, int seconds) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(seconds));
    return seconds;
  }

  static Object expire(DurableRun run, Job job) {
    List<String> expired = new ArrayList<>();
    try {
      run.step("step", Long.class, StepPolicy.ONCE.timeout(SHORT), () -> visit(job, "step", ""));
    } catch (StepFailed e) {
      expired.add("step");
    }
    if (!run.signal("go", "go", SHORT)) {
      expired.add("signal");
    }
    if (run.ask("ask", Ask.of("Continue?").within(SHORT, "no")).expired()) {
      expired.add("question");
    }
    return expired;
  }

  static Object charge(DurableRun run, Job job) {
    EffectPolicy policy = EffectPolicy.REPEAT.timeout(SHORT);
    return run.effect("pay", Long.class, policy, call -> visit(job, "pay", call.idempotencyKey()));
  }

  static Object reserve(DurableRun run, Job job) throws Exception {
    run.onCancel("undo", PACK, job);
    run.step("reserve", Long.class, () -> visit(job, "reserved", ""));
    return run.signal("go", "go", Long.class);
  }

  static Object inflate(DurableRun run, Sizes sizes) {
    run.step("grow", String.class, () -> "x".repeat(sizes.step()));
    return "x".repeat(sizes.result());
  }

  static Object relay(DurableRun run, Parcel parcel) {
    return new Parcel[] {run.call("echo", ECHO, parcel), run.signal("go", "go", Parcel.class)};
  }

  static void serve(Worker.Builder worker, String name) {
    switch (name) {
      case "order" -> serve(worker, name, Job.class, ScenarioProgram::order);
      case "pack" -> serve(worker, name, Job.class, ScenarioProgram::pack);
      case "block" -> serve(worker, name, Integer.class, ScenarioProgram::block);
      case "expire" -> serve(worker, name, Job.class, ScenarioProgram::expire);
      case "charge" -> serve(worker, name, Job.class, ScenarioProgram::charge);
      case "reserve" -> serve(worker, name, Job.class, ScenarioProgram::reserve);
      case "inflate" -> serve(worker, name, Sizes.class, ScenarioProgram::inflate);
      case "relay" -> serve(worker, name, Parcel.class, ScenarioProgram::relay);
      case "echo" -> worker.handle(ECHO, (run, parcel) -> parcel);
      default -> throw new IllegalArgumentException(name);
    }
  }

  static <I> void serve(
      Worker.Builder worker, String name, Class<I> input, WorkflowHandler<I, Object> handler) {
    worker.handle(Workflow.of(name, input, Object.class), handler);
  }

  static Object execute(CaxtonClient client, Map<String, Object> request) throws TimeoutException {
    var function = Workflow.of((String) request.get("function"), Object.class, Object.class);
    if (request.get("attempt_timeout") instanceof Long seconds) {
      function = function.attemptTimeout(Duration.ofSeconds(seconds));
    }
    if (request.get("total_timeout") instanceof Long seconds) {
      function = function.totalTimeout(Duration.ofSeconds(seconds));
    }
    String id = (String) request.get("id");
    return switch ((String) request.get("op")) {
      case "submit" -> function.submit(client, id, request.get("input")).id();
      case "result" ->
          function.handle(client, id).result(Duration.ofSeconds((Long) request.get("timeout")));
      case "signal" -> function.handle(client, id).signal("go", request.get("input"), "");
      case "cancel" -> function.handle(client, id).cancel();
      default -> throw new IllegalArgumentException(request.toString());
    };
  }

  static Map<String, Object> respond(CaxtonClient client, String line) {
    try {
      return Map.of(
          "value", execute(client, Codec.json().decode(line.getBytes(UTF_8), Object.class)));
    } catch (TimeoutException | RuntimeException e) {
      String kind =
          switch (e) {
            case RunFailed failed -> "failed";
            case RunCancelled cancelled -> "cancelled";
            case TimeoutException timeout -> "timeout";
            case FinalFailure rejected -> "payload";
            default -> "unexpected";
          };
      return Map.of("error", kind, "message", e.toString());
    }
  }

  static void print(Object response) {
    System.out.writeBytes(Codec.json().encode(response, Object.class));
    System.out.println();
  }

  public static void main(String[] args) {
    CaxtonClient client =
        CaxtonClient.builder()
            .addresses(System.getenv("CAXTON_ADDRESSES").split(","))
            .fleet(System.getenv("CAXTON_FLEET"))
            .build();
    if (args.length > 1) {
      Worker.Builder worker =
          Worker.builder(client).lease(Duration.ofSeconds(Long.parseLong(args[0])));
      List.of(args).subList(1, args.length).forEach(name -> serve(worker, name));
      worker.start();
    }
    print(Map.of("value", "ready"));
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> print(respond(client, line)));
    System.exit(0);
  }
}
