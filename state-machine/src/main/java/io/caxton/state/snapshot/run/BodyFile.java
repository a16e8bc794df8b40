package io.caxton.state.snapshot.run;

import io.caxton.state.body.BodyRun;
import io.caxton.state.body.BodyScan;
import io.caxton.state.body.DamagedBodyException;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A run of bodies, read where it lies: a page is checked whenever it is fetched, and nothing is
 * read at open but the footer.
 */
public final class BodyFile implements BodyRun {

  private final Path file;
  private final SnapshotRun run;
  private final RunFooter footer;
  private final OpenFiles.Handle in;

  /** Of each page the first key, once it is known; racing threads write the same. */
  private final BodyKeys.Key[] firstKeys;

  /** One scanner is kept with its last page: reading on mostly goes on in that. */
  private final AtomicReference<RunScanner> idle = new AtomicReference<>();

  private BodyFile(Path file, SnapshotRun run, RunFooter footer, OpenFiles.Handle in) {
    this.file = file;
    this.run = run;
    this.footer = footer;
    this.in = in;
    this.firstKeys = new BodyKeys.Key[footer.pages()];
  }

  /** Checks that the file is the one the manifest means, as far as its footer tells. */
  public static BodyFile open(Path file, SnapshotRun run, OpenFiles files) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      RunFooter footer = RunFooter.read(file, channel, run.getLengthBytes(), run.getChecksum());
      return new BodyFile(file, run, footer, files.open(file));
    }
  }

  @Override
  public SnapshotRun run() {
    return run;
  }

  @Override
  public void read(long streamId, BodyScan scan) throws DamagedBodyException {
    RunScanner scanner = idle.getAndSet(null);
    if (scanner == null) {
      scanner = new RunScanner(file, new FilePages(in, run, footer), footer);
    }
    try {
      scanner.seek(pageOf(streamId, scan.nextSeq(), scanner));
      while (!scan.isOver() && scanner.next() && give(streamId, scanner, scan)) {
        // Giving is what there is to do.
      }
      idle.set(scanner);
    } catch (IOException | UncheckedIOException e) {
      throw new DamagedBodyException(
          "the stored content of stream " + streamId + " is corrupt: " + e, e);
    }
  }

  /** The last page that begins at or before this body; the first if there is none. */
  private int pageOf(long streamId, long seq, RunScanner scanner) throws IOException {
    int low = 0;
    int high = footer.pages() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (firstKey(middle, scanner).isAfter(streamId, seq)) {
        high = middle - 1;
      } else {
        low = middle;
      }
    }
    return low;
  }

  private BodyKeys.Key firstKey(int page, RunScanner scanner) throws IOException {
    BodyKeys.Key known = firstKeys[page];
    if (known == null) {
      scanner.seek(page);
      if (!scanner.next() || !BodyKeys.isBody(scanner)) {
        throw scanner.malformed("the first entry is not a content entry", null);
      }
      known =
          new BodyKeys.Key(
              BodyKeys.streamId(scanner), BodyKeys.seq(scanner), BodyKeys.chunk(scanner));
      firstKeys[page] = known;
    }
    return known;
  }

  /** False if nothing that follows is wanted. */
  private boolean give(long streamId, RunScanner entry, BodyScan scan) throws IOException {
    if (!BodyKeys.isBody(entry)) {
      throw entry.malformed("expected a content entry", null);
    }
    int order = Long.compareUnsigned(BodyKeys.streamId(entry), streamId);
    long seq = BodyKeys.seq(entry);
    if (order != 0 || seq < scan.nextSeq()) {
      return order <= 0;
    }
    byte[] page = entry.page();
    int from = entry.valueFrom();
    return switch (page[from]) {
      case RunValues.WHOLE -> scan.offer(seq, page, from + 1, entry.valueTo() - from - 1);
      case RunValues.FIRST_CHUNK -> {
        byte[] whole = assemble(seq, entry);
        yield scan.offer(seq, whole, 0, whole.length);
      }
      default -> throw entry.malformed("expected the first chunk of a content entry", null);
    };
  }

  private static byte[] assemble(long seq, RunScanner entry) throws IOException {
    byte[] page = entry.page();
    int from = entry.valueFrom();
    ByteBuffer whole = ByteBuffer.allocate(ByteBuffer.wrap(page).getInt(from + 1));
    whole.put(page, from + 5, entry.valueTo() - from - 5);
    for (int chunk = 1; whole.hasRemaining(); chunk++) {
      if (!entry.next()
          || page[entry.valueFrom()] != RunValues.NEXT_CHUNK
          || BodyKeys.seq(entry) != seq
          || BodyKeys.chunk(entry) != chunk) {
        throw entry.malformed(String.format(Locale.ROOT, "chunk %d is missing", chunk), null);
      }
      whole.put(page, entry.valueFrom() + 1, entry.valueTo() - entry.valueFrom() - 1);
    }
    return whole.array();
  }

  private record FilePages(OpenFiles.Handle in, SnapshotRun run, RunFooter footer)
      implements RunScanner.Pages {
    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The scanner passes a whole heap buffer.
    public void read(ByteBuffer to, long at) throws IOException {
      in.readPage(run, footer, (int) (at / footer.pageBytes()), to.array());
      to.position(to.limit());
    }

    @Override
    public void close() {}
  }
}
