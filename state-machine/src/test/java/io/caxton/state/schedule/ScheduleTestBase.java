package io.caxton.state.schedule;

import com.google.protobuf.ByteString;
import io.caxton.state.table.Keyed;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.FireSchedule;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.PauseScheduleRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.ResumeScheduleRequest;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.TriggerScheduleRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** What becomes of a schedule's instants; the test is the leader that finds them due. */
abstract class ScheduleTestBase {
  static final long START = 1_000_000;
  static final long EVERY = 60_000;
  static final String QUEUE = "default";

  final TestReplica replica = new TestReplica();

  @BeforeEach
  void begin() {
    replica.wallMillis = START;
  }

  static Schedule.Builder base() {
    return Schedule.newBuilder()
        .setId("s")
        .setTask(NewTask.newBuilder().setPayload(ByteString.copyFromUtf8("p")));
  }

  static Schedule.Builder every() {
    return base()
        .setSpec(
            ScheduleSpec.newBuilder()
                .setEvery(
                    ScheduleSpec.Every.newBuilder()
                        .setEveryMillis(EVERY)
                        .setAnchorWallMillis(START)));
  }

  Schedule put(Schedule.Builder schedule) {
    return replica
        .reply(
            Command.newBuilder()
                .setPutSchedule(PutScheduleRequest.newBuilder().setSchedule(schedule)))
        .getPutSchedule()
        .getSchedule();
  }

  static Command.Builder pause() {
    return Command.newBuilder()
        .setPauseSchedule(PauseScheduleRequest.newBuilder().setScheduleId("s").setNote("why"));
  }

  static Command.Builder resume() {
    return Command.newBuilder()
        .setResumeSchedule(ResumeScheduleRequest.newBuilder().setScheduleId("s"));
  }

  static Command.Builder trigger() {
    return Command.newBuilder()
        .setTriggerSchedule(TriggerScheduleRequest.newBuilder().setScheduleId("s"));
  }

  io.caxton.v1.FiredSchedule fire(FireSchedule fire) {
    return replica.reply(Command.newBuilder().setFireSchedule(fire)).getFireSchedule();
  }

  /** The wall stands still meanwhile; then the leader looks. */
  void goTo(long wallMillis) {
    replica.wallMillis = wallMillis;
    lead();
  }

  /** What the leader does for schedules with steps of {@link #EVERY}. */
  void lead() {
    for (DueSchedule due : replica.machine.dueSchedules(replica.wallMillis, 10)) {
      Schedule schedule = due.schedule();
      FireSchedule.Builder fire =
          FireSchedule.newBuilder()
              .setFleet(due.fleet())
              .setScheduleId(schedule.getId())
              .setRevision(schedule.getRevision())
              .setInstant(schedule.getNextInstant());
      long next =
          schedule.getNextInstant() == 0
              ? START + ((schedule.getPutWallMillis() - START) / EVERY + 1) * EVERY
              : schedule.getNextInstant();
      for (; next <= replica.wallMillis; next += EVERY) {
        fire.addDue(next);
      }
      fire(fire.setNextInstant(next).build());
    }
  }

  /** An agent does all that waits. */
  void complete() {
    Agent agent = replica.register("worker");
    for (Grant grant : replica.grants(agent, 100)) {
      replica.completeOne(agent, grant);
    }
  }

  Schedule schedule() {
    return replica.machine.freeze().schedule("", "s").orElseThrow();
  }

  /** The schedule's tasks in the order of their submission. */
  List<String> tasks() {
    List<String> ids = new ArrayList<>();
    io.caxton.state.queue.TaskReads.scan(
            replica.machine.freeze(),
            "",
            io.caxton.v1.TaskFilter.newBuilder().setIdPrefix("s/").build())
        .list(Keyed.START)
        .map(Keyed::item)
        .toList()
        .forEach(task -> ids.add(task.getId()));
    return ids;
  }
}
