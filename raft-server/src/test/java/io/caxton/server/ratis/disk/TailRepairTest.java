package io.caxton.server.ratis.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.caxton.server.consensus.LogPosition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TailRepairTest {
  @TempDir Path current;
  private final AtomicInteger doubts = new AtomicInteger();

  @Test
  void shouldLeaveAWholeSegmentAlone() throws IOException {
    // given
    SegmentFile segment = new SegmentFile(7).record(100, 5).record(2000, 6).record(10, 7);

    // when, then
    assertThat(repair(7, segment.bytes())).isEqualTo(TailRepair.Outcome.WHOLE);
    assertThat(Files.readAllBytes(current.resolve("log_inprogress_7"))).isEqualTo(segment.bytes());
  }

  @Test
  void shouldCutARecordWhoseLaterSectorsWereNotWritten() throws IOException {
    // given the last of three records, written only up to some sector
    SegmentFile segment = new SegmentFile(0).record(100, -1).record(100, -1).record(3000, -1);
    byte[] bytes = segment.bytes();
    Arrays.fill(bytes, 1024, bytes.length, (byte) 0);

    // when, then
    assertThat(repair(0, bytes)).isEqualTo(TailRepair.Outcome.CUT_TORN);
    assertThat(cutTo(0)).isEqualTo(segment.start(2));
    assertThat(doubts).hasValue(0);
  }

  @Test
  void shouldCutFromTheFirstBadRecordWhenLaterOnesReachedTheDisk() throws IOException {
    // given records of one flush, of which a sector in the middle is missing
    SegmentFile segment = new SegmentFile(10).record(400, 3);
    for (int i = 0; i < 10; i++) {
      segment.record(400, 9);
    }
    byte[] bytes = segment.bytes();
    Arrays.fill(bytes, 2048, 2560, (byte) 0);

    // when
    TailRepair.Outcome outcome = repair(10, bytes);

    // then
    assertThat(outcome).isEqualTo(TailRepair.Outcome.CUT_TORN);
    SegmentScan rest = scan(10);
    assertThat(rest.damage()).isEmpty();
    assertThat(rest.goodBytes()).isLessThanOrEqualTo(2048);
    assertThat(rest.nextIndex()).isEqualTo(14);
    try (Stream<Path> files = Files.list(current)) {
      assertThat(files.filter(file -> file.getFileName().toString().startsWith("cut_"))).hasSize(1);
    }
  }

  @Test
  void shouldCutWhenTheFirstSectorOfARecordIsMissing() throws IOException {
    // given the zeros begin just where the record does, and more follows: not an end of the log
    SegmentFile segment = new SegmentFile(0);
    while (segment.end() < 500) {
      segment.record(10, -1);
    }
    int records = segment.end();
    segment.record(2000, -1);
    byte[] bytes = segment.bytes();
    Arrays.fill(bytes, records, 1024, (byte) 0);

    // when, then
    assertThat(repair(0, bytes)).isEqualTo(TailRepair.Outcome.CUT_TORN);
    assertThat(cutTo(0)).isEqualTo(records);
  }

  @Test
  void shouldTakeTheVoteWhenTheDamageIsNoTornWrite() throws IOException {
    // given one flipped bit, which no power loss makes
    SegmentFile segment = new SegmentFile(0).record(100, -1).record(100, -1).record(100, -1);
    byte[] bytes = segment.bytes();
    bytes[segment.start(1) + 20] ^= 4;

    // when, then
    assertThat(repair(0, bytes)).isEqualTo(TailRepair.Outcome.CUT_IN_DOUBT);
    assertThat(cutTo(0)).isEqualTo(segment.start(1));
    assertThat(doubts).hasValue(1);
  }

  @Test
  void shouldTakeTheVoteWhicheverBitOfTheLastRecordFlipped() throws IOException {
    // given what reads most like a torn write: a last record with whole sectors of zeros
    SegmentFile segment =
        new SegmentFile(0).record(100, -1).record(ByteString.copyFrom(new byte[5000]), -1);
    int start = segment.start(1);
    IntStream head = IntStream.range(start, start + 24);
    IntStream payload = IntStream.iterate(start + 24, at -> at < segment.end(), at -> at + 97);
    IntStream rest = IntStream.range(segment.end() - 24, segment.end());

    for (int at : IntStream.concat(IntStream.concat(head, payload), rest).toArray()) {
      for (int bit = 0; bit < 8; bit++) {
        byte[] bytes = segment.bytes();
        bytes[at] ^= (byte) (1 << bit);

        // when
        SegmentScan scan = SegmentScan.of(new SegmentBytes(bytes), 0);

        // then
        assertThat(scan.goodBytes()).isEqualTo(start);
        assertThat(scan.damage().orElseThrow().torn())
            .as("bit %s of byte %s", bit, at - start)
            .isFalse();
      }
    }
  }

  @Test
  void shouldKnowATornWriteAmongZerosOfThePayload() throws IOException {
    // given a payload that is half zeros, of which some pages did not reach the disk
    byte[] payload = new byte[20_000];
    Arrays.fill(payload, 10_000, 20_000, (byte) 7);
    SegmentFile segment =
        new SegmentFile(0).record(100, -1).record(ByteString.copyFrom(payload), -1);

    for (int page = 0; page * 4096 < segment.end(); page++) {
      byte[] bytes = segment.bytes();
      int from = Math.max(segment.start(1), page * 4096);
      Arrays.fill(bytes, from, Math.min((page + 1) * 4096, bytes.length), (byte) 0);
      boolean lost = !Arrays.equals(bytes, segment.bytes());

      // when, then
      assertThat(repair(0, bytes))
          .as("without page %s", page)
          .isEqualTo(lost ? TailRepair.Outcome.CUT_TORN : TailRepair.Outcome.WHOLE);
    }
    assertThat(doubts).hasValue(0);
  }

  @Test
  void shouldRefuseAClosedSegmentThatEndsEarly() throws IOException {
    // given a log of ten entries whose last one is gone, and nothing after it
    SegmentFile segment = new SegmentFile(0);
    for (int i = 0; i < 10; i++) {
      segment.record(100, i - 1);
    }
    byte[] whole = Arrays.copyOf(segment.bytes(), segment.end());
    assertThat(repairClosed(whole)).isEqualTo(TailRepair.Outcome.WHOLE);
    byte[] zeros = whole.clone();
    Arrays.fill(zeros, segment.start(9), zeros.length, (byte) 0);

    for (byte[] damaged :
        List.of(
            Arrays.copyOf(whole, segment.start(9)),
            Arrays.copyOf(whole, segment.end() - 1),
            zeros,
            new byte[0])) {
      // when, then
      assertThatThrownBy(() -> repairClosed(damaged))
          .isInstanceOf(LostDiskException.class)
          .hasMessageContaining("log_0-9 should contain entries 0 to 9")
          .hasMessageContaining("start it with --join under a new node id");
    }
  }

  @Test
  void shouldSearchALargeSegmentBehindDamageInSeconds() throws IOException {
    // given a full segment where every record is damaged; in half of the payloads an entry of a
    // megabyte seems to begin at every turn
    ByteBuffer hostile = ByteBuffer.allocate(1 << 20);
    byte[] begin = beginning(1 << 20);
    while (hostile.remaining() >= begin.length) {
      hostile.put(begin);
    }
    byte[] noise = new byte[1 << 20];
    new Random(1).nextBytes(noise);
    SegmentFile segment = new SegmentFile(0).record(100, -1);
    for (int i = 1; i < 32; i++) {
      segment.record(ByteString.copyFrom(i % 2 == 0 ? hostile.array() : noise), 0);
    }
    byte[] bytes = segment.bytes();
    for (int i = 1; i < 32; i++) {
      bytes[segment.start(i) + 2000] ^= 1;
    }

    // when, then
    TailRepair.Outcome outcome =
        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> repair(0, bytes));
    assertThat(outcome).isEqualTo(TailRepair.Outcome.CUT_IN_DOUBT);
  }

  /** What a log entry of that length with a plausible index begins with. */
  private static byte[] beginning(int length) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    out.writeUInt32NoTag(length);
    out.writeUInt64(LogEntryProto.TERM_FIELD_NUMBER, 1);
    out.writeUInt64(LogEntryProto.INDEX_FIELD_NUMBER, 40);
    out.writeTag(LogEntryProto.STATEMACHINELOGENTRY_FIELD_NUMBER, 2);
    out.writeUInt32NoTag(length - 8);
    out.flush();
    return bytes.toByteArray();
  }

  @Test
  void shouldRefuseWhenALaterRecordShowsTheBadOneCommitted() throws IOException {
    // given
    SegmentFile segment = new SegmentFile(0).record(100, -1).record(3000, 0).record(100, 1);
    byte[] bytes = segment.bytes();
    Arrays.fill(bytes, 1024, 1536, (byte) 0);

    // when, then
    assertThatThrownBy(() -> repair(0, bytes))
        .isInstanceOf(LostDiskException.class)
        .hasMessageContaining("entry 1 at byte " + segment.start(1))
        .hasMessageContaining("everything up to entry 1 was committed")
        .hasMessageContaining("--join under a new node id");
    assertThat(Files.readAllBytes(current.resolve("log_inprogress_0"))).isEqualTo(bytes);
  }

  @Test
  void shouldRefuseWhenASnapshotCoversTheBadRecord() throws IOException {
    // given
    SegmentFile segment = new SegmentFile(0).record(100, -1).record(100, -1);
    byte[] bytes = segment.bytes();
    bytes[segment.start(1) + 9] ^= 1;
    LogFiles log = SegmentFile.write(current, 0, bytes);

    // when, then
    assertThatThrownBy(() -> TailRepair.repair(log, new LogPosition(1, 1), () -> {}))
        .isInstanceOf(LostDiskException.class);
  }

  @Test
  void shouldLeaveWhatTheEndOfTheFileCutsToRatis() throws IOException {
    // given a file that ends inside the last record: it was never fsynced, its size was not durable
    SegmentFile segment = new SegmentFile(0).record(100, -1).record(100, -1);

    // when, then
    assertThat(repair(0, Arrays.copyOf(segment.bytes(), segment.end() - 10)))
        .isEqualTo(TailRepair.Outcome.CUT_TORN);
    assertThat(cutTo(0)).isEqualTo(segment.start(1));
  }

  @Test
  void shouldAcceptAnEmptyOrBarelyBegunSegment() throws IOException {
    assertThat(repair(3, new byte[0])).isEqualTo(TailRepair.Outcome.WHOLE);
    assertThat(repair(3, new byte[4096])).isEqualTo(TailRepair.Outcome.WHOLE);
    assertThat(repair(3, Arrays.copyOf(SegmentBytes.HEADER, 5)))
        .isEqualTo(TailRepair.Outcome.WHOLE);
    assertThat(repair(3, Arrays.copyOf(SegmentBytes.HEADER, 4096)))
        .isEqualTo(TailRepair.Outcome.WHOLE);
  }

  private TailRepair.Outcome repair(long firstIndex, byte[] segment) throws IOException {
    return TailRepair.repair(
        SegmentFile.write(current, firstIndex, segment), LogPosition.NONE, doubts::incrementAndGet);
  }

  private TailRepair.Outcome repairClosed(byte[] segment) throws IOException {
    return TailRepair.repair(
        SegmentFile.write(current, "log_0-9", segment), LogPosition.NONE, doubts::incrementAndGet);
  }

  private long cutTo(long firstIndex) throws IOException {
    return Files.size(current.resolve("log_inprogress_" + firstIndex));
  }

  private SegmentScan scan(long firstIndex) throws IOException {
    return SegmentScan.of(
        new SegmentBytes(Files.readAllBytes(current.resolve("log_inprogress_" + firstIndex))),
        firstIndex);
  }
}
