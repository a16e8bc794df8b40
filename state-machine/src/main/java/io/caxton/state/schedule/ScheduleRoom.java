package io.caxton.state.schedule;

import static io.caxton.state.frame.CommandKind.internal;
import static io.caxton.state.frame.CommandKind.newWork;
import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.task.SubmitTasks;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteScheduleRequest;
import io.caxton.v1.PauseScheduleRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.ResumeScheduleRequest;
import io.caxton.v1.Sweep;
import io.caxton.v1.TriggerScheduleRequest;
import java.util.List;

/** What the frame knows of schedules. */
public final class ScheduleRoom implements Room {
  public static final List<CommandKind<ScheduleRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getPutSchedule, PutScheduleRequest::getCall)
              .policy(Footprint.WORK_LATER, Demands::of, Audit.of("schedule.id"))
              .with(
                  ScheduleChecks::check,
                  room -> new PutSchedule(room.replica, room.schedules)::apply),
          ordinary(Command::getDeleteSchedule, DeleteScheduleRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("schedule_id"))
              .with(
                  ScheduleChecks::check,
                  room -> new DeleteSchedule(room.replica, room.schedules)::apply),
          ordinary(Command::getPauseSchedule, PauseScheduleRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("schedule_id"))
              .with(
                  ScheduleChecks::check,
                  room -> new PauseSchedule(room.replica, room.schedules)::apply),
          ordinary(Command::getResumeSchedule, ResumeScheduleRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("schedule_id"))
              .with(
                  ScheduleChecks::check,
                  room -> new ResumeSchedule(room.replica, room.schedules)::apply),
          newWork(Command::getTriggerSchedule, TriggerScheduleRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.of("schedule_id", "reply.task_id"))
              .with(
                  ScheduleChecks::check,
                  room -> new TriggerSchedule(room.replica, room.schedules, room.tasks)::apply),
          internal(
              Command::getFireSchedule,
              room -> new FireSchedule(room.replica, room.schedules, room.tasks)::apply));

  private final Replica replica;
  private final ScheduleStore schedules;
  private final ScheduledTasks tasks;

  public ScheduleRoom(
      Replica replica, QueueStore queues, TaskStore tasks, ScheduleStore schedules) {
    this.replica = replica;
    this.schedules = schedules;
    this.tasks = new ScheduledTasks(new SubmitTasks(replica, queues, tasks));
  }

  @Override
  public void rebuild(Fleet fleet) {
    schedules.rebuild(fleet);
  }

  @Override
  public boolean forgetFirst(Fleet fleet, Sweep sweep) {
    return schedules.sweepFirst(fleet, sweep.getEndedScheduleMillis());
  }

  @Override
  public long nextForgetTick(Fleet fleet, Sweep sweep) {
    return replica
        .progress()
        .overAt(FleetSchedules.of(fleet).ended(), sweep.getEndedScheduleMillis());
  }
}
