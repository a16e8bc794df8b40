package io.caxton.server.verify;

import io.caxton.server.error.Timer;
import io.caxton.state.snapshot.SnapshotScrub;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all snapshot files slowly and repeatedly, so that corruption is repaired before it
 * accumulates.
 */
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  private static final Duration START_DELAY = Duration.ofSeconds(5);
  private static final Duration PASS_PAUSE = Duration.ofSeconds(30);

  private final SnapshotScrub files;
  private final Path progressFile;
  private final long bytesPerSecond;
  private final ScheduledExecutorService timer = new Timer("caxton-scrub");
  private final AtomicLong checkedBytes = new AtomicLong();
  private final AtomicLong passes = new AtomicLong();

  // Used only by the timer's thread. A pass ignores newer files, so that it ends under any load.
  private final Deque<SnapshotRun> remaining = new ArrayDeque<>();
  private ScrubProgress progress;

  /**
   * @param bytesPerSecond 0 turns the scrub off
   */
  public Scrubber(SnapshotScrub files, Path progressFile, long bytesPerSecond) {
    this.files = files;
    this.progressFile = progressFile;
    this.bytesPerSecond = bytesPerSecond;
    progress = ScrubProgress.read(progressFile);
  }

  /** Also runs the replacement of files that any check could not repair. */
  public void start(FileReplacement replacement) {
    timer.execute(this::recheck);
    timer.scheduleWithFixedDelay(replacement::look, 1, 1, TimeUnit.SECONDS);
    if (bytesPerSecond > 0) {
      stepAfter(START_DELAY);
    }
  }

  void recheck() {
    attempt(() -> files.recheck(progress.corrupt()));
  }

  private synchronized void stepAfter(Duration pause) {
    if (!timer.isShutdown()) {
      timer.schedule(() -> stepAfter(step()), pause.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Checks the next part of a file, and returns the pause before the next step. */
  Duration step() {
    if (remaining.isEmpty()) {
      attempt(files::checkManifests);
      remaining.addAll(files.runs());
    }
    remaining.removeIf(run -> progress.next(run) >= run.getLengthBytes());
    if (remaining.isEmpty()) {
      passes.incrementAndGet();
      save("", 0);
      return PASS_PAUSE;
    }
    SnapshotRun run = remaining.getFirst();
    long from = progress.next(run);
    long before = checkedBytes.get();
    attempt(() -> checkedBytes.addAndGet(files.check(run, from)));
    save(run.getName(), from + SnapshotScrub.STEP_BYTES);
    return Duration.ofSeconds(checkedBytes.get() - before).dividedBy(bytesPerSecond);
  }

  private void save(String file, long offset) {
    progress = new ScrubProgress(file, offset, List.copyOf(files.corrupt().keySet()));
    attempt(() -> progress.write(progressFile));
  }

  private interface Step {
    void run() throws IOException;
  }

  private void attempt(Step step) {
    try {
      step.run();
    } catch (IOException e) {
      if (!timer.isShutdown()) {
        LOG.warn("a step of the scrub failed, and the next pass will repeat it: {}", e.toString());
      }
    }
  }

  public long checkedBytes() {
    return checkedBytes.get();
  }

  public long passes() {
    return passes.get();
  }

  @Override
  public synchronized void close() {
    timer.shutdownNow();
  }
}
