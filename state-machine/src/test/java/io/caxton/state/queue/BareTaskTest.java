package io.caxton.state.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.state.limit.Limits;
import io.caxton.state.replica.Progress;
import io.caxton.state.testing.Seeds;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.NewTask;
import io.caxton.v1.StateHeader;
import io.caxton.v1.SubmitResult;
import io.caxton.v1.Task;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BareTaskTest {
  private static final Set<String> BARE_FIELDS = Set.of("id", "queue", "payload", "priority");

  @Test
  void shouldWriteWhatTheMessageWrites() {
    Seeds.each(BareTaskTest.class, 20, seed -> compareRows(new Random(seed)));
  }

  private static void compareRows(Random random) {
    for (int i = 0; i < 100; i++) {
      byte[] payload = new byte[(int) number(random, 18)];
      random.nextBytes(payload);
      NewTask task =
          NewTask.newBuilder()
              .setPayload(ByteString.copyFrom(payload))
              .setPriority((int) number(random, 32))
              .build();
      String id = "i".repeat(random.nextInt(1, 300));
      String queue = "q".repeat(random.nextInt(1, 300));
      long hash = number(random, 64);
      int index = (int) number(random, 31);
      StateHeader header =
          StateHeader.newBuilder()
              .setVersion(1)
              .setPosition(number(random, 64))
              .setWallMillis(number(random, 64))
              .setLastOrder(number(random, 62))
              .build();

      BareTask bare = new BareTask(at(header), queue, task, id, hash, index);

      Task.Builder message = TaskMaker.of(at(header), queue, task);
      message.setId(id).setContentHash(hash).setSubmittedIndex(index);
      assertThat(bare.row()).isEqualTo(message.build().toByteArray());
      assertThat(bare.order()).isEqualTo(message.getOrder());
    }
  }

  /** Of any length up to so many bits; one in four is 0. */
  private static long number(Random random, int bitsMax) {
    return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(64 - bitsMax, 64);
  }

  private static Progress at(StateHeader header) {
    Progress progress = new Progress();
    progress.load(header);
    return progress;
  }

  @Test
  void shouldNotBeOneWithAnyOtherField() {
    for (FieldDescriptor field : NewTask.getDescriptor().getFields()) {
      NewTask.Builder task = NewTask.newBuilder().setQueue("q");
      Object value =
          switch (field.getJavaType()) {
            case STRING -> "a";
            case BYTE_STRING -> ByteString.copyFromUtf8("a");
            case INT -> 1;
            case LONG -> 1L;
            case BOOLEAN -> true;
            case ENUM -> field.getEnumType().getValues().getLast();
            default -> task.newBuilderForField(field).build();
          };
      task.setField(field, field.isRepeated() ? List.of(value) : value);

      assertThat(BareTask.is(task.build()))
          .as(field.getName())
          .isEqualTo(BARE_FIELDS.contains(field.getName()));
    }
  }

  @Test
  void shouldGiveWayToACallerWhoTookItsIdWhereverThatTaskLies() {
    TestReplica replica = new TestReplica();
    NewTask.Builder[] thousand =
        Collections.nCopies(1_000, NewTask.newBuilder()).toArray(NewTask.Builder[]::new);
    for (int ready = 0; ready < Limits.BUILT_IN.readyMessagesMax(); ready += thousand.length) {
      replica.submit(thousand);
    }
    String next = "t-" + (replica.machine.position() + 2);
    replica.submit(
        NewTask.newBuilder().setId(next + "-0").setQueue("short"),
        NewTask.newBuilder().setId(next + "-1"));

    List<SubmitResult> results =
        replica.submit(NewTask.newBuilder(), NewTask.newBuilder(), NewTask.newBuilder());

    assertThat(results)
        .extracting(result -> result.getSubmitted().getTaskId())
        .containsExactly(next + "-0x", next + "-1x", next + "-2");
    assertThat(replica.task(next + "-0").getQueue()).isEqualTo("short");
  }
}
