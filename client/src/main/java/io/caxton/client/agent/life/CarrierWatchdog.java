package io.caxton.client.agent.life;

import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Adds carrier threads while no virtual thread can run. From JDK 24 on, handlers that load classes
 * concurrently can pin every carrier while the thread that holds their lock waits for one.
 */
final class CarrierWatchdog {
  private static final int PATIENCE_TICKS = 3;
  private static final int CARRIERS_MAX = 256;
  private static final int BURST = 20_000;

  /** The look-up reads jars, so it must precede the deadlock. */
  private static final Runnable ADD_CARRIERS = lookUp();

  private final AtomicInteger starvedTicks = new AtomicInteger();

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
        // The scheduler starts a carrier only when one of its queues was empty or has to grow.
        for (int i = 0; i < BURST; i++) {
          Thread.ofVirtual().start(() -> {});
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
