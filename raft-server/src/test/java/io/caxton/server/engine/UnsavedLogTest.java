package io.caxton.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.v1.Command;
import io.caxton.v1.NewTask;
import io.caxton.v1.Record;
import io.caxton.v1.SubmitTasksRequest;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnsavedLogTest {
  private static final long DEFAULT_BYTES = 64 << 20;
  private static final Record SMALL = Record.newBuilder().setTick(1).build();
  private static final Record TASKS = submitting(1_000, NewTask.newBuilder());
  private static final Record MEGABYTE =
      submitting(1, NewTask.newBuilder().setPayload(ByteString.copyFrom(new byte[1 << 20])));

  private static final RandomGenerator NO_STRETCH = () -> 0;

  private long nanos;

  @Test
  void shouldBeLongByItsWorkLongBeforeItsBytes() {
    assertThat(recordsUntilLong(DEFAULT_BYTES, SMALL, 0)).isEqualTo(900);
    assertThat(recordsUntilLong(DEFAULT_BYTES, TASKS, 0)).isEqualTo(70);
    assertThat(
            recordsUntilLong(DEFAULT_BYTES, submitting(1_000, NewTask.newBuilder().setId("a")), 0))
        .isEqualTo(70);
  }

  @Test
  void shouldBeLongAfterSlowRecordsButNotAfterOnePause() {
    UnsavedLog log = new UnsavedLog(DEFAULT_BYTES, () -> nanos, NO_STRETCH);
    log.applied(TimeUnit.MINUTES.toNanos(1));
    assertThat(log.isLong(0)).isFalse();
    Collections.nCopies(90, TimeUnit.MILLISECONDS.toNanos(10)).forEach(log::applied);
    assertThat(log.isLong(0)).isTrue();
  }

  @Test
  void shouldBeLongAtOtherTimesOnOtherNodes() {
    List<Integer> records =
        IntStream.range(0, 3)
            .mapToObj(
                node -> new UnsavedLog(DEFAULT_BYTES, () -> nanos, new Random(node * 1_000_003L)))
            .map(log -> recordsUntilLong(log, SMALL, 0))
            .toList();

    assertThat(records).doesNotHaveDuplicates().allMatch(count -> count >= 900 && count <= 1_125);
  }

  @Test
  void shouldAllowMoreWorkUnderAHigherBoundAndNoLessUnderALowerOne() {
    assertThat(recordsUntilLong(4 * DEFAULT_BYTES, SMALL, 0)).isEqualTo(3_600);
    assertThat(recordsUntilLong(1 << 20, SMALL, 0)).isEqualTo(900);
  }

  @Test
  void shouldBeLongByFewerBytesBehindALargeSnapshot() {
    assertThat(recordsUntilLong(DEFAULT_BYTES, MEGABYTE, 0)).isEqualTo(64);
    assertThat(recordsUntilLong(DEFAULT_BYTES, MEGABYTE, 128 << 20)).isEqualTo(32);
    assertThat(recordsUntilLong(DEFAULT_BYTES, MEGABYTE, 1 << 30)).isEqualTo(16);
  }

  @Test
  void shouldNotBeLongByItsWorkTwiceInASecond() {
    UnsavedLog log = new UnsavedLog(DEFAULT_BYTES, () -> nanos, NO_STRETCH);
    nanos += TimeUnit.MINUTES.toNanos(1);
    log.clear();
    Collections.nCopies(100, TASKS).forEach(log::add);

    assertThat(log.isLong(0)).isFalse();
    nanos += TimeUnit.SECONDS.toNanos(1);
    assertThat(log.isLong(0)).isTrue();
    assertThat(log.isVeryLong()).isFalse();

    // nor right after a snapshot that took longer
    log.written();
    assertThat(log.isLong(0)).isFalse();
    nanos += TimeUnit.MILLISECONDS.toNanos(100);
    assertThat(log.isLong(0)).isTrue();
  }

  @Test
  void shouldRestOnlyWhenItIsFairlyLongAndGrowsNoMore() {
    UnsavedLog log = new UnsavedLog(DEFAULT_BYTES, () -> nanos, NO_STRETCH);
    log.add(SMALL);
    assertThat(log.rests()).isFalse();

    Collections.nCopies(18, TASKS).forEach(log::add);
    assertThat(log.rests()).isFalse();
    log.add(SMALL);
    assertThat(log.rests()).isTrue();

    log.clear();
    assertThat(log.rests()).isFalse();

    // A trickle of small records is no rest.
    for (int second = 0; second < 30; second++) {
      Collections.nCopies(50, SMALL).forEach(log::add);
      assertThat(log.rests()).isFalse();
    }
  }

  private int recordsUntilLong(long bytesMax, Record record, long snapshotBytes) {
    return recordsUntilLong(
        new UnsavedLog(bytesMax, () -> nanos, NO_STRETCH), record, snapshotBytes);
  }

  private int recordsUntilLong(UnsavedLog log, Record record, long snapshotBytes) {
    nanos += TimeUnit.SECONDS.toNanos(1);
    int records = 0;
    for (; !log.isLong(snapshotBytes); records++) {
      log.add(record);
    }
    return records;
  }

  private static Record submitting(int count, NewTask.Builder task) {
    SubmitTasksRequest.Builder submit =
        SubmitTasksRequest.newBuilder().addAllTasks(Collections.nCopies(count, task.build()));
    return Record.newBuilder().addCommands(Command.newBuilder().setSubmitTasks(submit)).build();
  }
}
