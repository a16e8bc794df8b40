package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.AgentBuilder;
import io.caxton.client.agent.AttemptEnd;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.CachedHandler;
import io.caxton.v1.Queue;
import io.caxton.v1.WorkerDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs the handlers of workflows. It keeps the JVM alive until it or its client is closed, and
 * drains on SIGTERM. Any number of workers can serve the same workflow.
 *
 * <p>It registers one {@link Agent} for each workflow, so a backlog in one cannot starve another.
 */
public final class Worker implements AutoCloseable {
  private static final Duration RETENTION = Duration.ofDays(7);
  private static final int NAME_CHARACTERS_MAX = 64;

  private final List<Agent> agents = new CopyOnWriteArrayList<>();
  private final Set<Thread> handlers = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final Thread shutdownHook = new Thread(this::close, "caxton-worker-shutdown");

  private Worker() {}

  /** The client must outlive the worker. */
  public static Builder builder(CaxtonClient client) {
    return new Builder(client);
  }

  /**
   * Waits until the worker has stopped. Throws IllegalStateException if the cluster rejected it.
   */
  public void awaitStopped() {
    agents.forEach(Agent::awaitStopped);
  }

  /**
   * Stops taking runs and lets handlers finish within the grace period. It then interrupts the rest
   * and releases their runs to other workers. Called from a handler's thread, it returns
   * immediately.
   */
  @Override
  public void close() {
    if (closing.compareAndSet(false, true)) {
      agents.forEach(agent -> Thread.startVirtualThread(agent::close));
    }
    if (!handlers.contains(Thread.currentThread())) {
      agents.forEach(agent -> agent.stopped().join());
    }
  }

  private ByteString handle(TaskHandler handler, TaskContext task) throws Exception {

    handlers.add(Thread.currentThread());
    try {
      return handler.handle(task);
    } finally {
      handlers.remove(Thread.currentThread());
    }
  }

  /** If one agent stops permanently, all stop, so that a supervisor sees the process exit. */
  private void keepAlive() {
    CompletableFuture.anyOf(
            agents.stream().map(Agent::stopped).toArray(CompletableFuture<?>[]::new))
        .join();
    close();
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running.
    }
  }

  private static void logFailure(AttemptEnd end) {
    if (end.kind() == AttemptEnd.Kind.FAILED || end.kind() == AttemptEnd.Kind.TIMED_OUT) {
      AgentLife.LOG.log(
          System.Logger.Level.WARNING,
          "an attempt of run " + end.taskId() + " failed: " + end.detail());
    }
  }

  /** Collects the handlers and options of a worker. */
  public static final class Builder {
    private record Served(Queue defaults, TaskHandler handler) {}

    final CaxtonClient client;
    private final List<Workflow<?, ?>> workflows = new ArrayList<>();
    private String version = "";
    private boolean declaresOptions;
    private final Map<String, Served> queues = new LinkedHashMap<>();

    // Before JDK 24, a handler that waits inside a synchronized block would keep its carrier
    // thread.
    private int cachedRuns =
        Runtime.version().feature() < 24 ? 0 : CachedHandler.CACHED_RUNS_DEFAULT;
    private long cachedBytes = CachedHandler.CACHED_BYTES_DEFAULT;
    private Consumer<AgentBuilder> options =
        agent -> agent.concurrency(64).onAttemptEnd(Worker::logFailure);

    private Builder(CaxtonClient client) {
      this.client = Objects.requireNonNull(client, "client");
    }

    /**
     * Serves a workflow. Unless its queue has a retention setting, finished runs are kept for seven
     * days with their input, so that they can be inspected and forked.
     */
    public <I, O> Builder handle(Workflow<I, O> workflow, WorkflowHandler<I, O> handler) {
      workflows.add(workflow);
      return serve(defaults(workflow.name()), workflow.taskHandler(handler));
    }

    /**
     * Serves a method of a keyed agent. The methods share a queue, so a worker must serve all of
     * them.
     */
    public <S, I, O> Builder handle(KeyedMethod<S, I, O> method, KeyedHandler<S, I, O> handler) {
      workflows.add(method.workflow());
      String queue = method.agent().name();
      if (queues.containsKey(queue)
          && queues.get(queue).handler() instanceof KeyedDispatcher existing) {
        existing.add(method, handler);
        return this;
      }
      KeyedDispatcher dispatcher = new KeyedDispatcher(client);
      dispatcher.add(method, handler);
      return serve(defaults(queue), dispatcher);
    }

    private static Queue defaults(String queue) {
      return Queue.newBuilder()
          .setName(queue)
          .setKeepPayload(true)
          .setRetentionMillis(RETENTION.toMillis())
          .build();
    }

    Builder serve(Queue defaults, TaskHandler handler) {
      if (queues.putIfAbsent(defaults.getName(), new Served(defaults, handler)) != null) {
        throw new IllegalArgumentException(
            "this worker already has a handler for '" + defaults.getName() + "'");
      }
      return this;
    }

    /**
     * Sets how many handlers of each workflow run concurrently; 64 by default. Suspended runs do
     * not count.
     */
    public Builder concurrency(int handlers) {
      return with(agent -> agent.concurrency(handlers));
    }

    /**
     * Sets how long the runs of a crashed worker wait before another takes over; 10 s by default.
     */
    public Builder lease(Duration length) {
      return with(agent -> agent.lease(length));
    }

    /**
     * Sets how many suspended runs of each workflow keep their handlers in memory for a minute,
     * which saves a replay; 1,000 by default, or 0 before JDK 24. Use 0 in tests to replay after
     * every wait. A handler that waits inside a step or effect, or that has other threads, is kept
     * even then.
     */
    public Builder cachedRuns(int runs) {
      if (runs < 0) {
        throw new IllegalArgumentException("cachedRuns is " + runs + ", but must be at least 0");
      }
      cachedRuns = runs;
      return this;
    }

    /** Limits the total size of those runs' histories for each workflow; 256 MiB by default. */
    public Builder cachedBytes(long bytes) {
      if (bytes < 0) {
        throw new IllegalArgumentException("cachedBytes is " + bytes + ", but must be at least 0");
      }
      cachedBytes = bytes;
      return this;
    }

    /** Names the version of this code. Runs then stay on the version that started them. */
    public Builder version(String name) {
      version = Objects.requireNonNull(name, "name");
      return this;
    }

    /** Makes the options of the served workflows apply whoever submits them, even from the CLI. */
    public Builder declareOptions() {
      declaresOptions = true;
      return this;
    }

    /** Sets how long closing waits for handlers before it interrupts them; 10 s by default. */
    public Builder closeGrace(Duration length) {
      return with(agent -> agent.closeGrace(length));
    }

    /** Receives the end of each attempt. Without a listener, failures are logged as warnings. */
    public Builder onAttemptEnd(Consumer<AttemptEnd> listener) {
      return with(agent -> agent.onAttemptEnd(listener));
    }

    private Builder with(Consumer<AgentBuilder> option) {
      options = options.andThen(option);
      return this;
    }

    /**
     * Registers the worker and starts taking runs.
     *
     * @throws IllegalStateException if the cluster is too old for workflows
     */
    public Worker start() {
      if (queues.isEmpty()) {
        throw new IllegalArgumentException(
            "a worker needs a handler; call handle(...) before start()");
      }
      WorkerSetup.requireSupport(client);
      Worker worker = new Worker();
      try {
        queues.values().forEach(served -> worker.agents.add(startAgent(worker, served)));
        Runtime.getRuntime().addShutdownHook(worker.shutdownHook);
      } catch (RuntimeException failure) {
        worker.close();
        throw failure;
      }
      Thread.ofPlatform().name("caxton-worker").daemon(false).start(worker::keepAlive);
      return worker;
    }

    private Agent startAgent(Worker worker, Served served) {
      WorkerSetup.configure(client, served.defaults());
      String queue = served.defaults().getName();
      String name =
          queue.substring(0, Math.min(queue.length(), NAME_CHARACTERS_MAX)).replaceAll("[:/]", "-");
      AgentBuilder agent =
          Agent.builder(client)
              .id(name + '-' + UUID.randomUUID().toString().substring(24))
              .queues(queue)
              .handler(
                  new CachedHandler(
                      task -> worker.handle(served.handler(), task), cachedRuns, cachedBytes));
      agent.declare(
          WorkerDeclaration.newBuilder()
              .setQueue(queue)
              .setVersion(version)
              .setKeyed(served.handler() instanceof KeyedDispatcher)
              .addAllFunctions(
                  workflows.stream()
                      .filter(each -> each.name().equals(queue))
                      .flatMap(each -> each.declaration(declaresOptions).stream())
                      .toList())
              .build());
      options.accept(agent);
      return agent.start();
    }
  }
}
