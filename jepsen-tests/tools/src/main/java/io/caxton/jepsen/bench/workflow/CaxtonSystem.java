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

/** Caxton with a worker process that has no tuning flags. The callers share one client. */
final class CaxtonSystem implements WorkflowSystem, AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final BenchHome home;
  private final LoggedProcess worker;
  private final WorkerSdk sdk;
  private final CaxtonClient callers;
  private final List<Long> serverPids;
  private final boolean accessControl;
  private int caseNumber;

  CaxtonSystem(BenchHome home, WorkerSdk sdk, RivalPrograms programs, boolean accessControl)
      throws IOException, InterruptedException {
    this.home = home;
    this.sdk = sdk;
    this.accessControl = accessControl;
    serverPids = home.pids();
    Map<String, String> environment = new HashMap<>();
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

  @Override
  public Map<String, Object> prepare(WorkflowCase work) throws IOException, InterruptedException {
    caseNumber++;
    // No run waits for a handler, but one connection of many cannot take all runs.
    int concurrency = Math.ceilDiv(Math.max(64, 2 * work.callers()), work.workerConnections());
    String line = queue() + " " + work.api() + " " + work.workerConnections() + " " + concurrency;
    worker.process().outputWriter().append(line).append('\n').flush();
    worker.awaitOutput("ready " + line);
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

  private String queue() {
    return "chain-" + caseNumber;
  }

  @Override
  public Connection connect(WorkflowCase work, int caller) {
    Workflow<String, String> workflow = CaxtonWorkerProcess.workflow(queue());
    return sdk.isJava() && work.api() == WorkflowCase.Api.EFFECT
        ? this::submitThenAwait
        : input -> workflow.submit(callers, input).result(TIMEOUT);
  }

  private String submitThenAwait(String input) {
    NewTask task =
        NewTask.newBuilder().setQueue(queue()).setPayload(ByteString.copyFromUtf8(input)).build();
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
