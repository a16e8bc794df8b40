package io.caxton.client.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.v1.TaskState;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** An agent stops what it has lost, and runs each grant once. */
class AgentGrantsTest extends AgentTestBase {
  private void pass(Duration time) {
    clock.addAndGet(time.toNanos());
  }

  @Test
  void shouldInterruptHandlersInTimeWhenRenewalsAreNotAccepted() {
    // given a handler that would run for ever, and a cluster that answers nothing more
    CompletableFuture<Duration> left = new CompletableFuture<>();
    CompletableFuture<Long> interruptedAt = new CompletableFuture<>();
    Agent agent =
        agent(
                task -> {
                  left.complete(task.timeLeft());
                  try {
                    never();
                  } catch (InterruptedException e) {
                    interruptedAt.complete(clock.get());
                  }
                  return DONE;
                })
            .start();
    submit("a");
    assertThat(left.join()).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(9));
    cluster.node(0).pause();

    // when the lease less its margin of a second is nearly over, it still runs
    pass(Duration.ofMillis(8_900));
    await().pollDelay(Duration.ofMillis(100)).until(() -> !interruptedAt.isDone());

    // and then it is interrupted, before the lease ends
    pass(Duration.ofMillis(200));
    assertThat(interruptedAt).succeedsWithin(Duration.ofSeconds(15));
    await().until(() -> agent.stats().interrupted() == 1);
    assertThat(agent.stopped()).isNotDone();
    cluster.node(0).resume();
    agent.close();
  }

  @Test
  void shouldNotWaitForTheLockOfARunThatItStops() {
    CountDownLatch locked = new CountDownLatch(2);
    CompletableFuture<Void> finish = new CompletableFuture<>();
    TaskHandler holdsItsLock =
        task -> {
          synchronized (field(field(task.recorded(), "live"), "lock")) {
            locked.countDown();
            finish.join();
          }
          return DONE;
        };
    try (Agent agent = agent(holdsItsLock).start()) {
      submit("a", "b");
      await().until(() -> locked.getCount() == 0);
      cluster.node(0).pause();
      pass(Duration.ofMillis(9_100));
      try {
        await().until(() -> agent.stats().interrupted() == 2);
      } finally {
        finish.complete(null);
        cluster.node(0).resume();
      }
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Test
  void shouldReleaseWithoutAChargeWhenAnOutageStoppedTheHandler() {
    CountDownLatch interrupted = new CountDownLatch(1);
    AtomicInteger runs = new AtomicInteger();
    TaskHandler first = interruptible(interrupted);
    Agent agent = agent(task -> runs.getAndIncrement() == 0 ? first.handle(task) : DONE).start();
    submit("a");
    await().until(() -> runs.get() == 1);

    cluster.node(0).pause();
    pass(Duration.ofMillis(9_100));
    await().until(() -> interrupted.getCount() == 0);
    cluster.node(0).resume();

    await().until(() -> agent.stats().released() == 1);
    assertThat(agent.stats().failed()).isZero();
    agent.close();
  }

  @Test
  void shouldGoOnWhileRenewalsAndExtensionsAreAccepted() {
    CountDownLatch finish = new CountDownLatch(1);
    Agent agent =
        agent(
                task -> {
                  // A cold handler holds this monitor for seconds in recorded().
                  synchronized (task) {
                    finish.await();
                  }
                  return DONE;
                })
            .taskLease(Duration.ofSeconds(10))
            .start();
    submit("a");
    await().until(() -> agent.stats().running() == 1);

    for (int i = 0; i < 10; i++) {
      long renewals = agent.stats().renewals();
      int executions = cluster.state().executions();
      pass(Duration.ofSeconds(4));
      await().until(() -> agent.stats().renewals() > renewals);
      await().until(() -> cluster.state().executions() >= executions + 2);
    }

    assertThat(agent.stats().interrupted()).isZero();
    finish.countDown();
    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    agent.close();
  }

  @Test
  void shouldStopForGoodWhenANewerInstanceRegistered() {
    CountDownLatch interrupted = new CountDownLatch(1);
    Agent agent = agent(interruptible(interrupted)).start();
    submit("a");
    await().until(() -> agent.stats().running() == 1);

    cluster.state().takeOver("worker");
    pass(Duration.ofSeconds(4));

    await().until(() -> !stops.isEmpty());
    assertThat(stops.getFirst().kind()).isEqualTo(StopReason.Kind.STALE_EPOCH);
    await().until(() -> interrupted.getCount() == 0);
    int executions = cluster.state().executions();
    pass(Duration.ofSeconds(20));
    await().pollDelay(Duration.ofMillis(100)).until(() -> true);
    assertThat(cluster.state().executions()).isEqualTo(executions);
    assertThat(stops).hasSize(1);
    agent.close();
  }

  @Test
  void shouldStopAHandlerWhoseGrantIsLost() {
    CountDownLatch interrupted = new CountDownLatch(1);
    AtomicInteger runs = new AtomicInteger();
    TaskHandler first = interruptible(interrupted);
    Agent agent = agent(task -> runs.getAndIncrement() == 0 ? first.handle(task) : DONE).start();
    submit("a");
    await().until(() -> agent.stats().running() == 1);

    cluster.state().endLease("a");
    pass(Duration.ofSeconds(4));

    await().until(() -> interrupted.getCount() == 0);
    await().until(() -> agent.stats().lost() == 1);
    // it comes back as a new grant
    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    agent.close();
  }

  /** Returns what it has when it is interrupted for the first time, and at once after that. */
  private static TaskHandler returningLate(AtomicInteger runs) {
    return task -> {
      if (runs.getAndIncrement() == 0) {
        try {
          never();
        } catch (InterruptedException tooLate) {
          return DONE;
        }
      }
      return DONE;
    };
  }

  @Test
  void shouldSendAResultWhoseGrantIsLostAndLetTheClusterDecide() {
    cluster.state().acceptLateResults();
    AtomicInteger runs = new AtomicInteger();
    Agent agent = agent(returningLate(runs)).concurrency(1).start();
    submit("a");
    await().until(() -> agent.stats().running() == 1);

    cluster.state().endLease("a");
    pass(Duration.ofSeconds(4));

    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    await().until(() -> agent.stats().completed() == 1);
    assertThat(runs).hasValue(1);
    // and its slot is free again
    submit("b");
    awaitState("b", TaskState.TASK_STATE_COMPLETED);
    agent.close();
  }

  @Test
  void shouldGoOnWhenALateResultIsRefused() {
    AtomicInteger runs = new AtomicInteger();
    Agent agent = agent(returningLate(runs)).concurrency(1).start();
    submit("a");
    await().until(() -> agent.stats().running() == 1);

    cluster.state().endLease("a");
    pass(Duration.ofSeconds(4));

    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    assertThat(runs).hasValue(2);
    await().until(() -> agent.stats().completed() == 1);
    assertThat(agent.stats().lost()).isEqualTo(1);
    assertThat(agent.stopped()).isNotDone();
    agent.close();
  }

  @Test
  void shouldRunARedeliveredGrantOnce() {
    List<Long> fences = new CopyOnWriteArrayList<>();
    Agent agent =
        agent(
                task -> {
                  fences.add(task.fence());
                  return DONE;
                })
            .start();
    await().until(() -> cluster.node(0).grants().open() == 1);
    cluster.node(0).grants().loseGrants(true);
    submit("a");
    assertThat(fences).isEmpty();

    // when the next renewal does not list it
    pass(Duration.ofSeconds(4));

    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    assertThat(fences).hasSize(1);
    assertThat(agent.stats().redelivered()).isEqualTo(1);
    agent.close();
  }

  @Test
  void shouldNotStartAGrantThatWasOverBeforeItArrived() {
    // given a grant that is longer on its way than its lease lasts
    List<Long> fences = new CopyOnWriteArrayList<>();
    Agent agent =
        agent(
                task -> {
                  fences.add(task.fence());
                  return DONE;
                })
            .taskLease(Duration.ofSeconds(1))
            .start();
    await().until(() -> cluster.node(0).grants().open() == 1);
    cluster.node(0).grants().delayGrants(true);
    submit("a");
    await().until(() -> cluster.node(0).grants().delayed() == 1);
    cluster.state().endLease("a");
    pass(Duration.ofSeconds(2));

    cluster.node(0).grants().delayGrants(false);

    // then it is granted once more, and that one is extended before it starts
    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    assertThat(fences).hasSize(1);
    agent.close();
  }

  @Test
  void shouldStartAGrantAtOnceWhoseLeaseIsLongerThanAnyDelay() {
    Agent agent = agent(task -> DONE).start();
    await().until(() -> cluster.node(0).grants().open() == 1);
    pass(Duration.ofSeconds(3));
    int executions = cluster.state().executions();

    submit("a");

    // given and completed: nothing besides
    awaitState("a", TaskState.TASK_STATE_COMPLETED);
    assertThat(cluster.state().executions()).isEqualTo(executions + 2);
    agent.close();
  }
}
