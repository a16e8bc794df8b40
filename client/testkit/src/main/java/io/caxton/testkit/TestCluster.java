package io.caxton.testkit;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClientBuilder;
import io.caxton.client.durable.KeyedHandler;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import io.caxton.server.EmbeddedNode;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.GetRunResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A cluster of one node in the process of a test: the real server, on a free port of this machine
 * only, with a time of its own that passes as fast as the test wants. There may be many at once.
 *
 * <pre>{@code
 * try (TestCluster caxton = TestCluster.start();
 *     Agent agent = MyAgent.start(caxton.client())) {
 *   caxton.client().schedules().put(daily, OptionalLong.empty()).join();
 *   caxton.advance(Duration.ofDays(30));
 *   // the agent has worked on 30 tasks
 * }
 * }</pre>
 *
 * <p>Tasks that have ended stay to be looked at for a year, unless their queue says otherwise.
 */
public final class TestCluster implements AutoCloseable {
  static {
    // A test without a logging library is no mistake that it must hear about.
    if (System.getProperty("slf4j.internal.verbosity") == null) {
      System.setProperty("slf4j.internal.verbosity", "ERROR");
    }
  }

  private final Path directory;
  private final EmbeddedNode node;
  private final CaxtonClient client;
  private final Duration patience;
  private final AtomicBoolean closed = new AtomicBoolean();

  private TestCluster(Builder builder) {
    patience = builder.patience;
    directory = newDirectory();
    try {
      node = EmbeddedNode.start(directory.resolve("n1"), builder.now);
    } catch (RuntimeException | Error e) {
      delete(directory);
      throw e;
    }
    client = newClient().build();
  }

  /** Returns when it serves. */
  public static TestCluster start() {
    return builder().start();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** A client of this cluster, which closes it. */
  public CaxtonClient client() {
    return client;
  }

  /** For further clients, with settings of their own; whoever builds one closes it. */
  public ClientBuilder newClient() {
    return CaxtonClient.builder().environment(Map.of()).addresses(address());
  }

  /** {@code host:port}, for programs that are told where their cluster is. */
  public String address() {
    return node.address();
  }

  /** What time it is in the cluster. */
  public Instant now() {
    return node.now();
  }

  /**
   * Lets so much time pass, and returns when all was done that came due in it: sleeps, schedules,
   * retries, delays, deadlines, leases, in their order and each at its moment.
   *
   * <p>Time stands still while agents work. One of the agent library lives on, however long it is;
   * one that was registered by a call alone is lost when its lease ends, as always.
   *
   * @throws IllegalArgumentException if the time is negative
   */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException(
          "the test clock cannot advance by a negative duration: " + time);
    }
    node.advance(time, patience);
  }

  /**
   * From now on this instance of the agent seems to be dead: when time passes, its lease ends, and
   * its tasks go to others.
   */
  public void silence(String agentId) {
    node.silence(agentId);
  }

  /**
   * Prepares a check of the handler under interruptions, which {@link RunCheck#verify} runs. No
   * other worker may serve the workflow meanwhile.
   */
  public <I, O> RunCheck<I, O> check(
      Workflow<I, O> workflow, WorkflowHandler<I, O> handler, I input) {
    return new RunCheck<>(this, workflow, handler, input);
  }

  /**
   * Prepares a check of a keyed agent's method. Reset the key's state in {@link RunCheck#setup}.
   */
  public <S, I, O> RunCheck<I, O> check(
      KeyedMethod<S, I, O> method, KeyedHandler<S, I, O> handler, String key, I input) {
    return new RunCheck<>(this, method, handler, key, input);
  }

  /** Returns a run's history as {@code caxton run export} prints it, for {@link RunReplay}. */
  public String export(String taskId) {
    GetRunResponse history =
        CaxtonException.join(
            client.runs().getAll(GetRunRequest.newBuilder().setTaskId(taskId).build()));
    try {
      return JsonFormat.printer().preservingProtoFieldNames().print(history);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the client and the node, and deletes its files. Agents should be closed before. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      try {
        client.close();
        node.close();
      } finally {
        delete(directory);
      }
    }
  }

  private static Path newDirectory() {
    try {
      return Files.createTempDirectory("caxton-test");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a directory for the test cluster: " + e, e);
    }
  }

  private static void delete(Path directory) {
    // A background thread of the stopped node may still finish one file operation.
    for (int tries = 1; Files.exists(directory); tries++) {
      try (Stream<Path> files = Files.walk(directory)) {
        List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
        for (Path file : deepestFirst) {
          Files.deleteIfExists(file);
        }
      } catch (IOException | UncheckedIOException e) {
        if (tries == 10) {
          throw new UncheckedIOException(
              "cannot delete the test cluster's files in " + directory + ": " + e,
              e instanceof IOException cause ? cause : new IOException(e));
        }
      }
    }
  }

  /** How a cluster begins. */
  public static final class Builder {
    private Instant now = Instant.now();
    private Duration patience = Duration.ofSeconds(10);

    private Builder() {}

    /** What time it is there at first; the real time unless set. */
    public Builder now(Instant time) {
      now = time;
      return this;
    }

    /**
     * How long, in real time, an agent may work before {@link #advance} goes on without it; 10 s
     * unless set. Too short: on a busy machine a handler loses its task, whose lease ends. Too
     * long: a test of a handler that hangs takes as long.
     */
    public Builder patience(Duration time) {
      patience = time;
      return this;
    }

    public TestCluster start() {
      return new TestCluster(this);
    }
  }
}
