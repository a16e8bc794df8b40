package io.caxton.server.command;

import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.Settings;
import io.caxton.server.consensus.Halt;
import io.caxton.server.error.Deadlocks;
import io.caxton.server.error.StartException;
import io.caxton.server.error.Timer;
import io.caxton.server.node.NodeServer;
import io.caxton.server.node.monitoring.Version;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** One server as a process: signals, exit codes, last words. */
public final class ServerProcess {
  private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);
  private static final int EXIT_START_AGAIN = 3;
  private static final int EXIT_FAILED = 70;
  private static final long DEADLOCK_LOOK_SECONDS = 10;

  private ServerProcess() {}

  /** What a process does once, before its first node. */
  public static void prepare() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    warnOfUnsetClock();
    // Ratis waits for it at the end of its start, a fifth of a second if it is made only then.
    Thread.ofPlatform()
        .name("caxton-jmx")
        .daemon()
        .start(ManagementFactory::getPlatformMBeanServer);
  }

  /** Runs until SIGTERM or SIGINT; ends the process when the start fails. */
  public static int run(Config config) {
    prepare();
    Halt halt = Halt.process();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> halt.halt("the thread " + thread.getName() + " died", failure));
    endInDeadlock();
    CountDownLatch stop = new CountDownLatch(1);
    try {
      ListenAddresses.awaitResolution(config);
      NodeServer node = NodeServer.start(config);
      Thread closing = new Thread(node::close, "caxton-close");
      Runtime.getRuntime().addShutdownHook(closing);
      System.out.println(node.banner());
      if (config.get(Settings.EXIT_WITH_STDIN)) {
        watchStdin(stop);
      }
      stop.await();
      return 0;
    } catch (StartException | ConfigException e) {
      endAfter(
          EXIT_START_AGAIN,
          () -> {
            LOG.error("not started: {}", e.getMessage());
            System.err.println("caxton: " + e.getMessage());
          });
      throw e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return EXIT_FAILED;
    } catch (RuntimeException | Error e) {
      endAfter(
          EXIT_FAILED,
          () -> {
            LOG.error("not started", e);
            System.err.println("caxton: not started: " + e);
          });
      throw e;
    }
  }

  private static void endInDeadlock() {
    Deadlocks deadlocks = new Deadlocks("org.apache.ratis.");
    new Timer("caxton-deadlocks")
        .scheduleWithFixedDelay(
            () -> deadlocks.look().ifPresent(ServerProcess::endFor),
            DEADLOCK_LOOK_SECONDS,
            DEADLOCK_LOOK_SECONDS,
            TimeUnit.SECONDS);
  }

  /** Not through the logger, whose locks may be among them. */
  private static void endFor(String stacks) {
    endAfter(
        EXIT_START_AGAIN,
        () ->
            System.err.println(
                stacks + "\ncaxton: the threads above are deadlocked; start the node again"));
  }

  /** Leases and time-outs go by another clock; a machine may well set this one later. */
  private static void warnOfUnsetClock() {
    Instant now = Instant.now();
    if (now.toEpochMilli() < Version.fileMillis()) {
      LOG.warn(
          "this machine's clock shows {}, which is before this program was built. Set "
              + "the clock: schedules and certificate validation depend on it",
          now);
    }
  }

  /** For certain: consensus may have left threads behind that would keep the process alive. */
  private static void endAfter(int exitCode, Runnable lastWords) {
    try {
      lastWords.run();
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private static void watchStdin(CountDownLatch stop) {
    Thread.ofPlatform()
        .name("caxton-stdin")
        .daemon()
        .start(
            () -> {
              try {
                System.in.skipNBytes(Long.MAX_VALUE);
              } catch (IOException e) {
                LOG.info("standard input was closed and exit-with-stdin is set: stopping");
              } finally {
                stop.countDown();
              }
            });
  }
}
