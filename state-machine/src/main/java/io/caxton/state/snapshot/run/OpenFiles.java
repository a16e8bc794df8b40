package io.caxton.state.snapshot.run;

import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The snapshot files that are open for reading. A deleted file occupies disk space until it is
 * closed, but frozen views may still read it for a short time. Thread-safe.
 */
public final class OpenFiles {
  /** A file for any thread. It uses no channel, which an interrupted reader would close for all. */
  final class Handle {
    /** The JDK allocates a native buffer for each read, which is slow for large sizes. */
    private static final int READ_BYTES_MAX = 64 << 10;

    private final Path path;
    private final RandomAccessFile in;
    private boolean closed;

    private Handle(Path path, String mode) throws IOException {
      this.path = path;
      in = new RandomAccessFile(path.toFile(), mode);
    }

    /** Returns the offset at which the bytes were written. */
    synchronized long append(byte[] bytes) throws IOException {
      long at = in.length();
      in.seek(at);
      in.write(bytes);
      return at;
    }

    /** Reads a whole page and checks it. A corrupt page is repaired if that is possible. */
    void readPage(SnapshotRun run, RunFooter footer, int number, byte[] page) throws IOException {
      try {
        readChecked(footer, number, page);
      } catch (IOException corrupt) {
        long at = (long) number * page.length;
        try {
          repair.orElseThrow(() -> corrupt).check(path, run, at, at + 1);
        } catch (IOException stillCorrupt) {
          // The remaining damage may be in another page, which the second read shows.
        }
        readChecked(footer, number, page);
      }
    }

    private void readChecked(RunFooter footer, int number, byte[] page) throws IOException {
      read((long) number * page.length, page, 0, page.length);
      if (RunFooter.checksum(page, page.length) != footer.pageChecksums()[number]) {
        throw new DamagedFileException(path, "page " + number + " does not match its checksum");
      }
    }

    /**
     * A closed file throws an {@link UncheckedIOException}, so that it is not taken for corrupt.
     */
    synchronized void read(long at, byte[] to, int from, int length) throws IOException {
      if (closed) {
        throw new UncheckedIOException(
            new IOException("compaction deleted a file during a long read"));
      }
      in.seek(at);
      for (int done = 0; done < length; done += READ_BYTES_MAX) {
        in.readFully(to, from + done, Math.min(READ_BYTES_MAX, length - done));
      }
    }

    private synchronized void close() throws IOException {
      closed = true;
      in.close();
    }
  }

  private record Deleted(long atNanos, WeakReference<Handle> handle) {}

  // Weak references let the garbage collector close the handles of a discarded state.
  private final Map<Path, List<WeakReference<Handle>>> open = new HashMap<>();
  private final Deque<Deleted> deleted = new ArrayDeque<>();

  /** Their grace period starts at the next {@link #closeDeleted}, which knows the time. */
  private final List<WeakReference<Handle>> justDeleted = new ArrayList<>();

  private final AtomicInteger longReads = new AtomicInteger();
  private volatile Optional<RunRepair> repair = Optional.empty();

  /** Without this, as in tools that only inspect a directory, no file is modified. */
  public void repairWith(RunRepair repairer) {
    repair = Optional.of(repairer);
  }

  /** Checks every byte of a file, after repairing it if that is enabled. */
  public void verify(Path file, SnapshotRun run) throws IOException {
    if (repair.isPresent()) {
      repair.get().verify(file, run);
    } else {
      RunScanner.verify(file, run);
    }
  }

  /** Whether a check has found damage in this file that it could not repair. */
  public boolean isCorrupt(Path file) {
    return repair.flatMap(known -> known.unrepaired(file)).isPresent();
  }

  synchronized Handle open(Path path) throws IOException {
    Handle handle = new Handle(path, "r");
    List<WeakReference<Handle>> handles = open.computeIfAbsent(path, first -> new ArrayList<>());
    handles.removeIf(known -> known.refersTo(null));
    handles.add(new WeakReference<>(handle));
    return handle;
  }

  public synchronized void deleted(Path path) throws IOException {
    justDeleted.addAll(open.getOrDefault(path, List.of()));
    open.remove(path);
    if (repair.isPresent()) {
      repair.get().deleted(path);
    }
  }

  public void deleteOrphanedParity(Path dataFiles) throws IOException {
    if (repair.isPresent()) {
      repair.get().deleteOrphans(dataFiles);
    }
  }

  /** Creates a file without a name. It occupies disk space until it is released. */
  Handle openScratch(Path path) throws IOException {
    Handle handle = new Handle(path, "rw");
    Files.deleteIfExists(path);
    return handle;
  }

  synchronized void release(Handle unlinked) {
    justDeleted.add(new WeakReference<>(unlinked));
  }

  /** Closes no file until the returned action has run. */
  public Runnable keepOpen() {
    longReads.incrementAndGet();
    return longReads::decrementAndGet;
  }

  public synchronized void closeDeleted(long nowNanos, Duration grace) throws IOException {
    justDeleted.forEach(handle -> deleted.add(new Deleted(nowNanos, handle)));
    justDeleted.clear();
    while (longReads.get() == 0
        && !deleted.isEmpty()
        && nowNanos - deleted.getFirst().atNanos() >= grace.toNanos()) {
      Handle handle = deleted.removeFirst().handle().get();
      if (handle != null) {
        handle.close();
      }
    }
  }
}
