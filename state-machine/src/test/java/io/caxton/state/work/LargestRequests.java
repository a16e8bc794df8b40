package io.caxton.state.work;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.caxton.state.Commands;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.testing.history.RandomHistory;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AwaitOutcomes;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.ConfirmDigest;
import io.caxton.v1.Record;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.Suspend;
import io.caxton.v1.TakeDigest;
import io.caxton.v1.Task;
import io.caxton.v1.ZoneOffsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Enlarges random commands of every kind as far as validation allows, and aims them at a {@link
 * LargeState}.
 */
final class LargestRequests {
  private static final int SHAPES_PER_KIND_MAX = 24;
  private static final ByteString MEBIBYTE = ByteString.copyFrom(new byte[1 << 20]);

  private LargestRequests() {}

  static List<Command> of(long seed) {
    List<Command> largest = new ArrayList<>();
    for (Command sample : samples(seed)) {
      Command aimed = (Command) aim(sample, 0);
      if (!isValid(sample)) {
        largest.add(aimed.hasChangeFoundTasks() ? widen(aimed, command -> true) : sample);
      } else {
        Command start = isValid(aimed) ? aimed : sample;
        largest.add(withLargestBytes(widen(start, LargestRequests::isValid)));
        largest.add(withLargestBytes(start));
      }
    }
    return largest.stream().distinct().toList();
  }

  /** The leader's own commands are never valid requests. */
  private static boolean isValid(Command command) {
    return Commands.check(command).isEmpty();
  }

  private static List<Command> samples(long seed) {
    Map<Command.RequestCase, Map<String, Command>> shapes =
        new EnumMap<>(Command.RequestCase.class);
    Consumer<Command> keep =
        command -> {
          Map<String, Command> known =
              shapes.computeIfAbsent(command.getRequestCase(), kind -> new TreeMap<>());
          if (known.size() < SHAPES_PER_KIND_MAX) {
            known.merge(shape(command), command, (first, next) -> isValid(first) ? first : next);
          }
        };
    keep.accept(Command.newBuilder().setConfirmDigest(ConfirmDigest.getDefaultInstance()).build());
    keep.accept(Command.newBuilder().setTakeDigest(TakeDigest.getDefaultInstance()).build());
    // A random history rarely has a cached run at the right moment.
    for (RunItem.Builder item :
        List.of(
            RunItem.newBuilder().setResume(ResumeRun.newBuilder().setClaim(true)),
            RunItem.newBuilder().setResume(ResumeRun.newBuilder().setDelayMillis(1)),
            RunItem.newBuilder()
                .setAwaits(
                    AwaitOutcomes.newBuilder()
                        .setSuspend(Suspend.newBuilder().setCached(true).setWakeMillis(1))))) {
      Command command =
          TestReplica.command(
              AdvanceRunsRequest.newBuilder()
                  .setCall(TestReplica.call(1, 1, 1))
                  .setAgentId(LargeState.AGENT)
                  .setEpoch(1)
                  .addItems(item.setTaskId(LargeState.id(0))));
      assertThat(Commands.check(command)).isEmpty();
      keep.accept(command);
    }
    TestReplica replica = new TestReplica(RandomHistory.LIMITS);
    replica.tick = 0;
    replica.raiseLevel();
    RandomHistory history = new RandomHistory(seed);
    int kinds = Command.RequestCase.values().length - 1;
    for (int i = 0; i < 2_000 || (shapes.size() < kinds && i < 30_000); i++) {
      Record record = history.next(replica.machine.freeze());
      record.getCommandsList().forEach(keep);
      replica.machine.apply(
          record,
          (index, result) -> {
            if (result.reply().hasOpenSession()) {
              history.opened(result.reply().getOpenSession().getSessionId());
            }
          });
    }
    assertThat(EnumSet.complementOf(EnumSet.copyOf(shapes.keySet())))
        .as("kinds that RandomHistory never sends")
        .containsExactly(Command.RequestCase.REQUEST_NOT_SET);
    return shapes.values().stream().flatMap(known -> known.values().stream()).toList();
  }

  /** The choices that select different code in a handler. */
  private static String shape(Message message) {
    StringBuilder shape = new StringBuilder();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              Object first = value instanceof List<?> list ? list.getFirst() : value;
              if (Set.of("change", "action", "final", "wait", "late", "claim")
                  .contains(field.getName())) {
                shape.append(field.getName()).append(first);
              } else if (field.getRealContainingOneof() != null
                  || Set.of(
                          "filter",
                          "completions",
                          "acks",
                          "tasks",
                          "awaits",
                          "suspend",
                          "continuation")
                      .contains(field.getName())) {
                shape.append(field.getName());
              }
              if (first instanceof Message inner && !field.getName().equals("updates")) {
                shape.append(shape(inner));
              }
            });
    return shape.toString();
  }

  /** Applies the change to a message and to all messages in it. */
  private static Message rewrite(
      Message message, BiConsumer<Message.Builder, FieldDescriptor> change) {
    Message.Builder builder = message.toBuilder();
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              if (value instanceof Message inner) {
                builder.setField(field, rewrite(inner, change));
              } else if (value instanceof List<?> list && list.getFirst() instanceof Message) {
                builder.setField(
                    field, list.stream().map(item -> rewrite((Message) item, change)).toList());
              }
            });
    message.getDescriptorForType().getFields().stream()
        .filter(field -> !field.isRepeated() && (!field.hasPresence() || message.hasField(field)))
        .forEach(field -> change.accept(builder, field));
    return builder.build();
  }

  private static Message aim(Message message, int index) {
    return rewrite(
        message,
        (builder, field) -> {
          switch (field.getName()) {
            case "fleet",
                "queue",
                "identity",
                "expected_revision",
                "expected_last_seq",
                "checkpoint_version",
                "id_prefix",
                "prefix",
                "tasks_max",
                "after_order" ->
                builder.clearField(field);
            case "agent_id", "to_agent" ->
                builder.setField(
                    field, builder instanceof ChangeFoundTasks.Builder ? "" : LargeState.AGENT);
            case "epoch" -> builder.setField(field, 1L);
            case "max_tasks", "max_messages" -> builder.setField(field, 1_000);
            case "id", "task_id", "saga_id", "schedule_id", "conversation_id", "key" -> {
              if (builder.getField(field) instanceof String text && !text.isEmpty()) {
                builder.setField(field, LargeState.id(index));
              }
            }
            case "name" -> builder.setField(field, LargeState.NAME);
            default -> {}
          }
        });
  }

  private static Command widen(Command command, Predicate<Command> valid) {
    return (Command) widen(command, message -> (Command) message, valid);
  }

  private static Message widen(
      Message message, Function<Message, Command> whole, Predicate<Command> valid) {
    Message wide = message;
    for (FieldDescriptor field : message.getAllFields().keySet()) {
      Message before = wide;
      Function<Object, Message> with = value -> before.toBuilder().setField(field, value).build();
      Object value = before.getField(field);
      // The leader supplies the offsets of a time zone.
      if (value instanceof Message inner && !(inner instanceof ZoneOffsets)) {
        wide = with.apply(widen(inner, changed -> whole.apply(with.apply(changed)), valid));
      } else if (value instanceof List<?> list
          && (list.getFirst() instanceof Message || field.getName().equals("task_ids"))) {
        List<Object> items =
            IntStream.range(0, 1_000)
                .<Object>mapToObj(
                    i -> list.getFirst() instanceof Message item ? aim(item, i) : LargeState.id(i))
                .toList();
        wide =
            Stream.of(1_000, 900, 64, 32, 8)
                .map(size -> with.apply(items.subList(0, size)))
                .filter(wider -> valid.test(whole.apply(wider)))
                .findFirst()
                .orElse(before);
      }
    }
    return wide;
  }

  private static Command withLargestBytes(Command command) {
    return Stream.of(1 << 20, 256 << 10, 64 << 10, 15 << 10, 1 << 10)
        .map(
            size ->
                (Command)
                    rewrite(
                        command,
                        (builder, field) -> {
                          if (field.getType() == FieldDescriptor.Type.BYTES) {
                            builder.setField(field, MEBIBYTE.substring(0, size));
                          }
                        }))
        .filter(larger -> larger.getSerializedSize() > 0 && isValid(larger))
        .findFirst()
        .orElse(command);
  }

  /** Gives the command the ids and fences of this state's tasks, and no session. */
  static Command forState(Command command, Map<String, Task> targets) {
    return (Command)
        rewrite(
            command,
            (builder, field) -> {
              FieldDescriptor ids = builder.getDescriptorForType().findFieldByName("task_ids");
              for (int i = 0; ids != null && i < builder.getRepeatedFieldCount(ids); i++) {
                Task task = targets.get((String) builder.getRepeatedField(ids, i));
                if (task != null) {
                  builder.setRepeatedField(ids, i, task.getId());
                }
              }
              if (field.getName().equals("call")) {
                builder.clearField(field);
              } else if (field.getName().equals("task_id")
                  && targets.containsKey(builder.getField(field))) {
                Task task = targets.get(builder.getField(field));
                builder.setField(field, task.getId());
                FieldDescriptor fence = builder.getDescriptorForType().findFieldByName("fence");
                if (fence != null) {
                  builder.setField(fence, task.getFence());
                }
              }
            });
  }
}
