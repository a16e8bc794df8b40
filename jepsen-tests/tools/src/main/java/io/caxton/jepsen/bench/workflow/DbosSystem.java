package io.caxton.jepsen.bench.workflow;

import com.rabbitmq.client.Connection;
import io.caxton.client.cluster.FreePorts;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.jepsen.host.Shell;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * DBOS on one PostgreSQL server with default settings. DBOS is a library, so the worker calls each
 * workflow directly; a socket carries only the input and the result, one line each.
 */
final class DbosSystem implements WorkflowSystem, AutoCloseable {
  /** Keep the version equal to the one in .ci/lint/package.json. */
  private static final String SDK = "@dbos-inc/dbos-sdk@5.3.0";

  private static final String NOBODY = "65534";

  private final LoggedProcess postgres;
  private final LoggedProcess worker;
  private final int workerPort;

  DbosSystem(RivalPrograms programs, TemporaryCluster place)
      throws IOException, InterruptedException {
    FreePorts free = new FreePorts();
    int port = free.next();
    workerPort = free.next();
    Path bin = programs.postgresBin();
    Path data = Files.createDirectory(place.dir().resolve("postgres"));
    // Without a password, any local user could run commands through the database.
    Path password =
        Files.createFile(
            place.dir().resolve("password"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(password, UUID.randomUUID().toString());
    if (Shell.isRoot()) {
      Shell.run("chmod", "o+x", place.dir().toString());
      Shell.run("chown", NOBODY, data.toString(), password.toString());
    }
    LoggedProcess initdb =
        start(
            place,
            bin,
            "initdb",
            "-D",
            data.toString(),
            "--username=bench",
            "--auth=scram-sha-256",
            "--pwfile=" + password,
            "--encoding=UTF8");
    if (initdb.process().waitFor() != 0) {
      throw initdb.failure("failed");
    }
    postgres =
        start(
            place,
            bin,
            "postgres",
            "-D",
            data.toString(),
            "--listen_addresses=127.0.0.1",
            "--port=" + port,
            "--unix_socket_directories=");
    postgres.awaitOutput("ready to accept connections");
    worker = programs.startWorker(place, SDK, "dbos.mjs", workerPort, port);
  }

  static void install(RivalPrograms programs) throws IOException {
    programs.postgresBin();
    programs.node();
    programs.install(SDK);
  }

  private static LoggedProcess start(
      TemporaryCluster place, Path bin, String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (Shell.isRoot()) {
      // PostgreSQL does not run as root.
      command.addAll(
          List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
    }
    command.add(bin.resolve(program).toString());
    command.addAll(List.of(arguments));
    return LoggedProcess.start(place, program, LoggedProcess.isolated(place, command));
  }

  @Override
  public Map<String, Object> prepare(WorkflowCase work) {
    return Map.of();
  }

  @Override
  public Connection connect(WorkflowCase work, int caller) throws IOException {
    Socket socket = new Socket("127.0.0.1", workerPort);
    socket.setTcpNoDelay(true);
    BufferedReader results =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    return new Connection() {
      @Override
      public String run(String input) throws IOException {
        socket.getOutputStream().write((input + "\n").getBytes(StandardCharsets.UTF_8));
        return results.readLine();
      }

      @Override
      public void close() throws IOException {
        socket.close();
      }
    };
  }

  @Override
  public List<Long> serverPids() {
    return List.of(postgres.pid());
  }

  @Override
  public long workerPid() {
    return worker.pid();
  }

  /** An orderly shutdown releases PostgreSQL's shared memory. */
  @Override
  public void close() {
    worker.process().destroyForcibly();
    postgres.process().destroy();
    postgres.process().onExit().completeOnTimeout(postgres.process(), 30, TimeUnit.SECONDS).join();
  }
}
