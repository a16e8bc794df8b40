package io.caxton.state.snapshot.run;

import io.caxton.state.pack.PackFile;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file of pages, each of which is checked whenever it is fetched. */
public final class PagedFile implements PackFile {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private static final int OWN_CACHE_PAGES = 32;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final Path path;
  private final SnapshotRun run;
  private final RunFooter footer;
  private final OpenFiles.Handle in;
  private final PageCache cache;
  private final long id;
  private final int pageBits;

  private PagedFile(
      Path path, SnapshotRun run, RunFooter footer, OpenFiles.Handle in, PageCache cache) {
    this.path = path;
    this.run = run;
    this.footer = footer;
    this.in = in;
    this.cache = cache;
    this.id = cache.newFileId();
    this.pageBits = Integer.numberOfTrailingZeros(footer.pageBytes());
  }

  /** Checks that the file is the one the manifest means, as far as its footer tells. */
  public static PagedFile open(Path path, SnapshotRun run, PageCache cache, OpenFiles files)
      throws IOException {
    RunFooter footer;
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      footer = RunFooter.read(path, channel, run.getLengthBytes(), run.getChecksum());
    }
    return new PagedFile(path, run, footer, files.open(path), cache);
  }

  @Override
  public SnapshotRun run() {
    return run;
  }

  @Override
  public Slice read(long at, int length) {
    int from = (int) at & footer.pageBytes() - 1;
    return from + length <= footer.pageBytes()
        ? new Slice(page(at), from)
        : new Slice(copy(at, length), 0);
  }

  @Override
  public byte[] copy(long at, int length) {
    byte[] copy = new byte[length];
    for (int done = 0; done < length; ) {
      int from = (int) (at + done) & footer.pageBytes() - 1;
      int bytes = Math.min(length - done, footer.pageBytes() - from);
      System.arraycopy(page(at + done), from, copy, done, bytes);
      done += bytes;
    }
    return copy;
  }

  @Override
  public int intAt(long at) {
    return (int) INT.get(page(at), (int) at & footer.pageBytes() - 1);
  }

  @Override
  public long longAt(long at) {
    return (long) LONG.get(page(at), (int) at & footer.pageBytes() - 1);
  }

  private byte[] page(long at) {
    int number = (int) (at >>> pageBits);
    byte[] page = cache.get(id, number);
    if (page == null) {
      page = fetch(number);
      cache.put(id, number, page);
    }
    return page;
  }

  @Override
  public PackFile withOwnCache() {
    PageCache own = new PageCache(OWN_CACHE_PAGES);
    own.onDamage(cache::damaged);
    return new PagedFile(path, run, footer, in, own);
  }

  private byte[] fetch(int number) {
    byte[] page = new byte[footer.pageBytes()];
    try {
      in.readPage(run, footer, number, page);
    } catch (IOException e) {
      IOException damage =
          e instanceof DamagedFileException
              ? e
              : new DamagedFileException(path, "cannot be read: " + e.getMessage(), e);
      cache.damaged(damage);
      throw new UncheckedIOException(damage);
    }
    return page;
  }
}
