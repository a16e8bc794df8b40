package io.caxton.server.verify;

import io.caxton.server.engine.Engine;
import io.caxton.state.snapshot.SnapshotScrub;
import io.caxton.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the files that parity could not repair. The node keeps serving until an intact copy of
 * another node's snapshot is on its own disk, and keeps serving if there is none.
 */
public final class FileReplacement {
  private static final Logger LOG = LoggerFactory.getLogger(FileReplacement.class);

  private static final long RETRY_SECONDS_MIN = 2;
  private static final long RETRY_SECONDS_MAX = 900;

  /** Downloads and verifies the files of another node's snapshot, without installing it. */
  @FunctionalInterface
  public interface Prefetch {
    void run() throws IOException;
  }

  private final SnapshotStore store;
  private final SnapshotScrub files;
  private final Engine engine;
  private final BooleanSupplier ready;
  private final Prefetch prefetch;
  private final StateRebuild rebuild;

  private long retrySeconds = RETRY_SECONDS_MIN;
  private long retryAtNanos = System.nanoTime();

  public FileReplacement(
      SnapshotStore store,
      SnapshotScrub files,
      Engine engine,
      BooleanSupplier ready,
      Prefetch prefetch,
      StateRebuild rebuild) {
    this.store = store;
    this.files = files;
    this.engine = engine;
    this.ready = ready;
    this.prefetch = prefetch;
    this.rebuild = rebuild;
  }

  /** Called every second by one thread, which it may block. */
  void look() {
    if (files.corrupt().isEmpty()) {
      retrySeconds = RETRY_SECONDS_MIN;
      retryAtNanos = System.nanoTime();
    } else if (System.nanoTime() - retryAtNanos >= 0 && ready.getAsBoolean() && !engine.inDoubt()) {
      try {
        replace();
      } catch (IOException | RuntimeException e) {
        LOG.error(
            "corrupt snapshot files could not be repaired: {}. Cause: {}. This node keeps serving"
                + " and will try again in {} s. Check its disk, and make sure that a node with"
                + " intact files is running; if there is none, restore a backup",
            files.corrupt().values(),
            e.getMessage(),
            retrySeconds);
      } catch (InterruptedException closing) {
        Thread.currentThread().interrupt();
      }
      retryAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(retrySeconds);
      retrySeconds = Math.min(RETRY_SECONDS_MAX, 2 * retrySeconds);
    }
  }

  private void replace() throws IOException, InterruptedException {
    files.recheck(files.corrupt().keySet());
    if (files.isNewestCorrupt()) {
      // A snapshot rewrites base and delta files from memory, and drops the files that are unused.
      engine.save().ifPresent(saved -> saved.snapshot().close());
    }
    if (files.isNewestCorrupt()) {
      prefetch.run();
      rebuild.begin("corrupt snapshot files: " + files.corrupt().values());
    } else if (!files.corrupt().isEmpty()) {
      LOG.warn("deleting an older snapshot because it is corrupt: {}", files.corrupt().values());
      store.retain(1);
    }
  }
}
