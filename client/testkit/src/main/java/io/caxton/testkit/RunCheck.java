package io.caxton.testkit;

import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.KeyedHandler;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.durable.WorkflowHandler;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * Checks that a handler survives interruptions. It runs the handler once without any, once with a
 * replay after each operation, and once with a lost response for each step and effect. Sleeps and
 * backoffs are skipped by advancing the cluster's clock.
 *
 * <pre>{@code
 * caxton.check(REFUND, refunds::handle, "A7")
 *     .setup(bank::reset)
 *     .drive(run -> run.signal("approved"))
 *     .verify(receipt -> assertEquals(1, bank.transfers()));
 * }</pre>
 */
public final class RunCheck<I, O> {
  /** Code of the test, which may throw any exception. */
  @FunctionalInterface
  public interface Callback<T> {
    void accept(T value) throws Exception;
  }

  private final TestCluster cluster;
  private final Workflow<I, O> workflow;
  private final I input;
  private DurableRun.Action setup = () -> {};
  private Callback<RunHandle<O>> drive = run -> {};
  private Consumer<Worker.Builder> others = worker -> {};
  private Duration timeout = Duration.ofSeconds(20);
  private volatile Trial current = Trial.uninterrupted();

  RunCheck(TestCluster cluster, Workflow<I, O> workflow, WorkflowHandler<I, O> handler, I input) {
    this(cluster, workflow, input);
    serving(
        worker ->
            worker.handle(
                workflow,
                (run, given) ->
                    current.pass(run, workflow.codec(), () -> handler.handle(run, given))));
  }

  <S> RunCheck(
      TestCluster cluster,
      KeyedMethod<S, I, O> method,
      KeyedHandler<S, I, O> handler,
      String key,
      I input) {
    this(cluster, method.forKey(key), input);
    serving(
        worker ->
            worker.handle(
                method,
                (run, state, given) ->
                    current.pass(run, workflow.codec(), () -> handler.handle(run, state, given))));
  }

  private RunCheck(TestCluster cluster, Workflow<I, O> workflow, I input) {
    this.cluster = cluster;
    this.workflow = workflow;
    this.input = input;
  }

  /** Resets the test's fakes, and the state of any keyed agents, before each run. */
  public RunCheck<I, O> setup(DurableRun.Action reset) {
    setup = reset;
    return this;
  }

  /**
   * Sends signals and answers to each run, on its own thread. Until it returns, the clock is not
   * advanced while the run waits for a signal or an answer.
   */
  public RunCheck<I, O> drive(Callback<RunHandle<O>> driver) {
    drive = driver;
    return this;
  }

  /** Adds the handlers of children and keyed agents to the worker. They are not interrupted. */
  public RunCheck<I, O> serving(Consumer<Worker.Builder> handlers) {
    others = others.andThen(handlers);
    return this;
  }

  /** Sets how much real time one run may take; 20 s by default. */
  public RunCheck<I, O> timeout(Duration limit) {
    timeout = limit;
    return this;
  }

  /**
   * Makes all runs, and passes the result of each to the invariant.
   *
   * @throws AssertionError if a run fails, does not end, diverges in a replay or breaks the
   *     invariant
   */
  public void verify(Callback<O> invariant) {
    Worker.Builder builder =
        Worker.builder(cluster.client()).closeGrace(Duration.ZERO).onAttemptEnd(end -> {});
    others.accept(builder);
    try (Worker worker = builder.start()) {
      Trial first = Trial.uninterrupted();
      run(first, invariant);
      first.interruptEach(timeout, trial -> run(trial, invariant));
    }
  }

  private void run(Trial trial, Callback<O> invariant) {
    current = trial;
    try {
      setup.run();
      RunHandle<O> handle = workflow.submit(cluster.client(), trial.id, input);
      FutureTask<Void> driver =
          new FutureTask<>(
              () -> {
                drive.accept(handle);
                return null;
              });
      Thread.startVirtualThread(driver);
      try {
        new TrialSupervisor(cluster, trial, driver).awaitEnd(timeout);
      } catch (Exception unfinished) {
        handle.cancel();
        throw unfinished;
      } finally {
        driver.cancel(true);
      }
      invariant.accept(handle.result());
    } catch (Exception | AssertionError problem) {
      if (problem instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      throw new AssertionError(trial.explain(problem), problem);
    }
  }
}
