package io.caxton.state.snapshot.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunRepairTest {
  private static final int PAGE = 8 << 10;
  private static final int ROW = 256 << 10;

  @TempDir Path directory;
  private Path file;
  private SnapshotRun run;
  private RunRepair repair;
  private byte[] original;

  /** Two groups of pages, of which the second is incomplete. */
  @BeforeEach
  void write() throws Exception {
    file = directory.resolve("packs-1.run");
    try (PagedOutput out = new PagedOutput(new Disk().create(file), Pacer.UNLIMITED)) {
      for (long i = 0; i < 1_100_000; i++) {
        out.writeLong(Hash64.mix(i));
      }
      run = out.finish().setName("packs-1.run").build();
    }
    original = Files.readAllBytes(file);
    repair = new RunRepair(directory.resolve("scrub"), damage -> {});
    repair.verify(file, run);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 512",
    "5000, 250000",
    "8300000, 200000",
    "8799000, 1000",
    "8806400, 4316",
    "8790000, 20716"
  })
  void shouldRestoreDestroyedPagesAndFooters(long at, int bytes) throws IOException {
    overwrite(at, new byte[bytes]);
    assertRestored();
  }

  @Test
  void shouldStoreNoParityForPadding() throws Exception {
    file = directory.resolve("packs-2.run");
    try (PagedOutput out = new PagedOutput(new Disk().create(file), Pacer.UNLIMITED)) {
      out.writeLong(-1);
      run = out.finish().setName("packs-2.run").build();
    }
    original = Files.readAllBytes(file);
    repair.verify(file, run);

    assertThat(directory.resolve("scrub/packs-2.run.parity")).hasSize(Long.BYTES);
    overwrite(4, "beyond the stored parity".getBytes(StandardCharsets.UTF_8));
    assertRestored();
  }

  @Test
  void shouldNotGuessFlippedBitsThatNoParityConfirms() throws IOException {
    repair.deleted(file);
    for (int at : new int[] {0, ROW, PAGE}) {
      overwrite(at, new byte[] {(byte) (original[at] ^ 1)});
    }

    assertThatThrownBy(() -> repair.verify(file, run)).hasMessageContaining("page 0");
    assertThat(repair.repairs()).isZero();
  }

  @Test
  void shouldCorrectFlippedBitsInSeveralPagesOfAColumn() throws IOException {
    for (int at : new int[] {0, ROW + PAGE - 1, 3 * PAGE + 77}) {
      overwrite(at, new byte[] {(byte) (original[at] ^ (1 << (at % 8)))});
    }
    assertRestored();

    overwrite(0, new byte[PAGE]);
    assertRestored();
  }

  @Test
  void shouldWriteNothingFromWrongParity() throws IOException {
    Files.write(
        directory.resolve("scrub/packs-1.run.parity"),
        new byte[] {1, 2, 3},
        StandardOpenOption.WRITE);
    overwrite(0, new byte[512]);

    assertThatThrownBy(() -> repair.verify(file, run)).hasMessageContaining("page 0");
    assertThat(repair.repairs()).isZero();
  }

  @Test
  void shouldRepairAPageOnReadBesideDamageThatIsBeyondRepair() throws IOException {
    for (int at : new int[] {0, ROW, PAGE}) {
      overwrite(at, new byte[512]);
    }
    OpenFiles open = new OpenFiles();
    open.repairWith(repair);
    PagedFile paged = PagedFile.open(file, run, new PageCache(2), open);

    assertThat(paged.copy(PAGE, 512)).isEqualTo(Arrays.copyOfRange(original, PAGE, PAGE + 512));
    assertThatThrownBy(() -> paged.copy(0, 1)).isInstanceOf(UncheckedIOException.class);
    assertThat(open.isCorrupt(file)).isTrue();
  }

  private void assertRestored() throws IOException {
    assertThatThrownBy(() -> RunScanner.verify(file, run)).isInstanceOf(DamagedFileException.class);
    repair.verify(file, run);
    assertThat(Arrays.mismatch(Files.readAllBytes(file), original)).isEqualTo(-1);
  }

  private void overwrite(long at, byte[] bytes) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(at);
      out.write(bytes);
    }
  }
}
