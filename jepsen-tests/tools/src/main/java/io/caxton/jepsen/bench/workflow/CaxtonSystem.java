package io.caxton.jepsen.bench.workflow;

import com.google.protobuf.ByteString;
import com.rabbitmq.client.Connection;
import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientBuilder;
import io.caxton.client.console.Json;
import io.caxton.client.durable.Workflow;
import io.caxton.jepsen.bench.run.BenchHome;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.Label;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/** Caxton with a worker process that has no tuning flags. The callers share one client. */
final class CaxtonSystem implements WorkflowSystem, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final BenchHome home;
  private final RivalPrograms programs;
  private final Map<String, String> environment = new HashMap<>();
  private final WorkerSdk sdk;
  private final CaxtonClient callers;
  private final List<Long> serverPids;
  private final boolean accessControl;
  private final boolean labelled;
  private final AtomicLong orders = new AtomicLong();
  private int caseNumber;
  private volatile LoggedProcess worker;
  private volatile long killedNanos;
  private volatile long restartedNanos;

  CaxtonSystem(
      BenchHome home,
      WorkerSdk sdk,
      RivalPrograms programs,
      boolean accessControl,
      boolean labelled)
      throws IOException, InterruptedException {
    this.home = home;
    this.sdk = sdk;
    this.labelled = labelled;
    this.accessControl = accessControl;
    serverPids = home.pids();
    this.programs = programs;
    ClientBuilder builder = home.newClient();
    if (accessControl) {
      environment.put("CAXTON_TOKEN", token("worker", FleetRole.FLEET_ROLE_WORKER));
      builder.token(token("caller", FleetRole.FLEET_ROLE_SUBMITTER));
      try (CaxtonClient operator =
          home.newClient().token(token("admin", FleetRole.FLEET_ROLE_ADMIN)).build()) {
        operator.access().enable().join();
      }
    }
    callers = builder.build();
    startWorker();
  }

  private void startWorker() throws IOException, InterruptedException {
    worker =
        sdk.isJava()
            ? startJava(home, environment)
            : sdk.start(programs, home.own(), "caxton", home.cluster().addresses());
  }

  private String token(String name, FleetRole role) {
    Identity.Builder identity =
        Identity.newBuilder().setName(name).setOperator(role == FleetRole.FLEET_ROLE_ADMIN);
    identity.addRolesBuilder().setFleet("default").setRole(role);
    home.client().access().putIdentity(identity.build()).join();
    return home.client().access().createToken(name).join().secret();
  }

  @Override
  public void close() {
    callers.close();
  }

  private static LoggedProcess startJava(BenchHome home, Map<String, String> environment)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                CaxtonWorkerProcess.class.getName()));
    command.addAll(home.cluster().addresses());
    ProcessBuilder process = new ProcessBuilder(command);
    process.environment().keySet().removeIf(name -> name.startsWith("CAXTON_"));
    process.environment().putAll(environment);
    return LoggedProcess.start(home.own(), "caxton-worker", process);
  }

  private void serve(WorkflowCase work) throws IOException, InterruptedException {
    // No run waits for a handler, but one connection of many cannot take all runs.
    int concurrency = Math.ceilDiv(Math.max(64, 2 * work.callers()), work.workerConnections());
    String line = queue() + " " + work.api() + " " + work.workerConnections() + " " + concurrency;
    worker.process().outputWriter().append(line).append('\n').flush();
    worker.awaitOutput("ready " + line);
  }

  @Override
  public Map<String, Object> prepare(WorkflowCase work) throws IOException, InterruptedException {
    caseNumber++;
    serve(work);
    return Json.object(
        "sdk",
        sdk.language(),
        "access_control",
        accessControl,
        "api",
        work.api().name().toLowerCase(Locale.ROOT),
        "worker_connections",
        work.workerConnections());
  }

  private List<Label> nextLabels() {
    if (!labelled) {
      return List.of();
    }
    long order = orders.incrementAndGet();
    return List.of(
        Label.newBuilder().setKey("customer").setValue(Long.toString(order % 100)).build(),
        Label.newBuilder().setKey("order").setValue(Long.toString(order)).build());
  }

  private String queue() {
    return "chain-" + caseNumber;
  }

  @Override
  public Connection connect(WorkflowCase work, int caller) {
    Workflow<String, String> workflow = CaxtonWorkerProcess.workflow(queue());
    if (sdk.isJava() && work.api() == WorkflowCase.Api.EFFECT) {
      return this::submitThenAwait;
    }
    return new Connection() {
      @Override
      public String run(String input) throws TimeoutException {
        Workflow<String, String> next = workflow;
        for (Label label : nextLabels()) {
          next = next.label(label.getKey(), label.getValue());
        }
        return next.submit(callers, input).result(TIMEOUT);
      }

      @Override
      public void signal(String id, String text) throws IOException, InterruptedException {
        if (work.shape() != WorkflowShape.RECOVERY) {
          workflow.handle(callers, id).signal("reply", text);
          return;
        }
        worker.await(() -> !callers.tasks().get(id).join().getWaitsFor().isEmpty());
        killedNanos = System.nanoTime();
        worker.process().destroyForcibly().waitFor();
        workflow.handle(callers, id).signal("reply", text);
        startWorker();
        serve(work);
        restartedNanos = System.nanoTime();
      }
    };
  }

  /**
   * Runs one workflow, and returns the times from the kill of its worker to a new one and to the
   * result.
   */
  Map<String, Object> recover(WorkflowCase work, int inputBytes)
      throws IOException, InterruptedException {
    prepare(work);
    try {
      new WorkflowCaller(work, inputBytes, connect(work, 0)).call(0);
    } catch (Exception failure) {
      throw worker.failure("did not recover the run (" + failure + ")");
    }
    return Json.object(
        "steps",
        work.steps(),
        "result_bytes",
        work.resultBytes(),
        "restart_millis",
        (restartedNanos - killedNanos) / 1_000_000,
        "result_millis",
        (System.nanoTime() - killedNanos) / 1_000_000);
  }

  private String submitThenAwait(String input) {
    NewTask task =
        NewTask.newBuilder()
            .setQueue(queue())
            .addAllLabels(nextLabels())
            .setPayload(ByteString.copyFromUtf8(input))
            .build();
    String id = callers.tasks().submit(task).join().getTaskId();
    Task ended = callers.tasks().await(id, TIMEOUT).join();
    if (ended.getState() != TaskState.TASK_STATE_COMPLETED) {
      throw new IllegalStateException("task " + id + " is in " + ended.getState());
    }
    return ended.getResult().toStringUtf8();
  }

  @Override
  public List<Long> serverPids() {
    return serverPids;
  }

  @Override
  public long workerPid() {
    return worker.pid();
  }
}
