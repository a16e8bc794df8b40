package io.caxton.client.agent.life;

import com.google.common.util.concurrent.Uninterruptibles;
import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Adds carrier threads while no virtual thread can run. From JDK 24 on, handlers that load classes
 * concurrently can pin every carrier while the thread that holds their lock waits for one.
 */
final class CarrierWatchdog {
  private static final int PATIENCE_TICKS = 3;
  private static final int CARRIERS_MAX = 256;
  private static final int BURST = 20_000;
  private static final Duration RELIEF = Duration.ofSeconds(10);

  /** The look-up reads jars, so it must precede the deadlock. */
  private static final Runnable ADD_CARRIERS = lookUp();

  /** An agent's own timer may be waiting for a lock that a starved virtual thread holds. */
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("caxton-carriers").factory());

  static {
    TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
    TIMER.allowCoreThreadTimeOut(true);
  }

  private final AtomicInteger starvedTicks = new AtomicInteger();

  static void watchUntil(CompletionStage<?> end) {
    var ticks = TIMER.scheduleWithFixedDelay(new CarrierWatchdog()::tick, 1, 1, TimeUnit.SECONDS);
    var unused = end.whenComplete((reason, error) -> ticks.cancel(false));
  }

  /** Must be called regularly on a platform thread. */
  void tick() {
    if (starvedTicks.getAndIncrement() >= PATIENCE_TICKS) {
      ADD_CARRIERS.run();
    }
    Thread.ofVirtual().start(() -> starvedTicks.set(0));
  }

  private static Runnable lookUp() {
    try {
      var type =
          Class.forName("jdk.management.VirtualThreadSchedulerMXBean")
              .asSubclass(PlatformManagedObject.class);
      Object scheduler = ManagementFactory.getPlatformMXBean(type);
      return () -> addCarriers(type, scheduler);
    } catch (ClassNotFoundException olderRuntime) {
      return () -> {};
    }
  }

  private static void addCarriers(Class<?> type, Object scheduler) {
    try {
      int carriers = (int) type.getMethod("getParallelism").invoke(scheduler);
      if (carriers < CARRIERS_MAX) {
        type.getMethod("setParallelism", int.class).invoke(scheduler, CARRIERS_MAX);
        Thread.ofVirtual().start(() -> restoreLater(type, scheduler, carriers));
        // The scheduler starts a carrier only when one of its queues was empty or has to grow.
        for (int i = 0; i < BURST; i++) {
          Thread.ofVirtual().start(() -> {});
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Has its own thread, because logging may need the contended lock and the agent may close. */
  private static void restoreLater(Class<?> type, Object scheduler, int carriers) {
    System.getLogger(CarrierWatchdog.class.getName())
        .log(
            System.Logger.Level.WARNING,
            "All {0} carrier threads are busy or pinned, so their limit is raised to {1} for {2}"
                + " seconds. Run long computations on platform threads.",
            carriers,
            CARRIERS_MAX,
            RELIEF.toSeconds());
    Uninterruptibles.sleepUninterruptibly(RELIEF);
    try {
      if ((int) type.getMethod("getParallelism").invoke(scheduler) == CARRIERS_MAX) {
        type.getMethod("setParallelism", int.class).invoke(scheduler, carriers);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
