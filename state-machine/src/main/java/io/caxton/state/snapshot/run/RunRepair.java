package io.caxton.state.snapshot.run;

import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Checks data files, keeps their parity up to date and restores corrupt pages in place. It only
 * ever writes a file's original bytes, so it needs no lock and readers can keep the file open.
 */
public final class RunRepair {
  private static final String SUFFIX = ".parity";
  private static final String FOOTER_SUFFIX = ".footer";

  private final Path directory;
  private final Consumer<Damage> onRepair;
  private final Map<Path, Damage> unrepaired = new ConcurrentHashMap<>();
  private final AtomicLong repairs = new AtomicLong();

  /**
   * @param directory holds the parity files
   */
  public RunRepair(Path directory, Consumer<Damage> onRepair) {
    this.directory = directory;
    this.onRepair = onRepair;
  }

  /** The approximate size of a file's parity. */
  public static long parityBytes(SnapshotRun run) {
    long bytes = run.getLengthBytes();
    return Math.max(Math.min(bytes, ParityGroup.ROW_BYTES_MIN), bytes / ParityGroup.ROWS);
  }

  /** Checks the whole file, and throws if it is still corrupt after all possible repairs. */
  public void verify(Path file, SnapshotRun run) throws IOException {
    check(file, run, 0, run.getLengthBytes());
    unrepaired.remove(file);
  }

  /** The same for the groups of pages that overlap a range of bytes. */
  public void check(Path file, SnapshotRun run, long from, long to) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      RunFooter footer = footer(file, run, channel);
      if (from == 0 && copiedFooter(run).isEmpty()) {
        copyFooter(run, footer);
      }
      long groupBytes = (long) ParityGroup.pages(footer) * footer.pageBytes();
      OptionalInt corrupt = OptionalInt.empty();
      for (int group = (int) (from / groupBytes);
          group * groupBytes < Math.min(to, footer.runBytes());
          group++) {
        NavigableSet<Integer> left =
            new ParityGroup(channel, footer, group, parityOf(run.getName()))
                .repair((page, at) -> rewrite(file, page, at));
        if (corrupt.isEmpty() && !left.isEmpty()) {
          corrupt = OptionalInt.of(left.first());
        }
      }
      if (corrupt.isPresent()) {
        throw new DamagedFileException(
            file, "page " + corrupt.getAsInt() + " does not match its checksum");
      }
    } catch (NoSuchFileException e) {
      unrepaired.put(file, new Damage(file, "is missing"));
      throw e;
    } catch (DamagedFileException e) {
      unrepaired.put(file, e.damage());
      throw e;
    }
    if (file.endsWith(run.getName()) && Files.notExists(file)) {
      // The file was deleted during the check, which may have written its parity again.
      deleted(file);
    }
  }

  private RunFooter footer(Path file, SnapshotRun run, FileChannel channel) throws IOException {
    try {
      return RunFooter.read(file, channel, run.getLengthBytes(), run.getChecksum());
    } catch (IOException e) {
      Optional<RunFooter> copy =
          channel.size() == run.getLengthBytes() ? copiedFooter(run) : Optional.empty();
      RunFooter footer =
          (copy.isPresent()
                  ? copy
                  : RunFooter.recompute(channel, run.getLengthBytes(), run.getChecksum()))
              .orElseThrow(
                  () -> e instanceof DamagedFileException ? e : RunScanner.unreadable(file, e));
      rewrite(file, footer.encode().array(), footer.runBytes());
      return footer;
    }
  }

  /** A footer cannot be computed from corrupt pages, and no page can be rebuilt without it. */
  private Optional<RunFooter> copiedFooter(SnapshotRun run) {
    Path copy = directory.resolve(run.getName() + FOOTER_SUFFIX);
    try (FileChannel channel = FileChannel.open(copy)) {
      return Optional.of(
          RunFooter.readAtEnd(copy, channel, run.getLengthBytes(), run.getChecksum()));
    } catch (IOException unusable) {
      return Optional.empty();
    }
  }

  private void copyFooter(SnapshotRun run, RunFooter footer) {
    directory.toFile().mkdir();
    try {
      Files.write(directory.resolve(run.getName() + FOOTER_SUFFIX), footer.encode().array());
    } catch (IOException diskFull) {
      // As with parity, the scrub tries again.
    }
  }

  private void rewrite(Path file, byte[] bytes, long at) throws IOException {
    try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
        out.write(rest, at + rest.position());
      }
      out.force(true);
    } catch (IOException e) {
      throw new DamagedFileException(
          file, "is corrupt at byte " + at + " and cannot be written: " + e, e);
    }
    repaired(
        new Damage(
            file, bytes.length + " bytes at offset " + at + " did not match their checksum"));
  }

  /** Counts and reports a repair. */
  public void repaired(Damage damage) {
    repairs.incrementAndGet();
    onRepair.accept(damage);
  }

  public long repairs() {
    return repairs.get();
  }

  /** What an earlier check could not repair in this file. */
  public Optional<Damage> unrepaired(Path file) {
    return Optional.ofNullable(unrepaired.get(file));
  }

  /** Deletes the parity of a deleted file. */
  public void deleted(Path file) throws IOException {
    unrepaired.remove(file);
    Files.deleteIfExists(parityOf(file.getFileName().toString()));
    Files.deleteIfExists(directory.resolve(file.getFileName() + FOOTER_SUFFIX));
  }

  /**
   * Deletes parity that a crash or an earlier release left behind. No file may be in the making.
   */
  public void deleteOrphans(Path dataFiles) throws IOException {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(directory, "*{" + SUFFIX + "," + FOOTER_SUFFIX + "}")) {
      for (Path parity : all) {
        String name = parity.getFileName().toString();
        if (!Files.exists(dataFiles.resolve(name.substring(0, name.lastIndexOf('.'))))) {
          Files.deleteIfExists(parity);
        }
      }
    }
  }

  private Path parityOf(String name) {
    return directory.resolve(name + SUFFIX);
  }
}
