package io.caxton.state.group;

import static io.caxton.state.frame.CommandKind.newWork;

import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.check.Path;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.hash.Hash64;
import io.caxton.state.quota.Demands;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.state.task.TaskChecks;
import io.caxton.text.Envelope;
import io.caxton.v1.Command;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitGroupResponse;
import io.caxton.v1.TaskGroup;
import java.util.List;
import java.util.Optional;

/** What the frame knows of groups. */
public final class GroupRoom implements Room {
  public static final List<CommandKind<GroupRoom, ?>> COMMANDS =
      List.of(
          newWork(Command::getSubmitGroup, SubmitGroupRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demands::of, Audit.NONE)
              .with(
                  GroupRoom::check,
                  room ->
                      request ->
                          room.replica.inFleet(
                              request.getFleet(), fleet -> room.submit(fleet, request))));

  private final Replica replica;
  private final GroupStore groups;

  public GroupRoom(Replica replica, GroupStore groups) {
    this.replica = replica;
    this.groups = groups;
  }

  private static void check(Checks checks, SubmitGroupRequest request) {
    CommonChecks.call(checks, request.getCall());
    CommonChecks.fleet(checks, request.getFleet());
    CommonChecks.shortId(checks, "group_id", request.getGroupId());
    CommonChecks.agentOrEmpty(checks, Path.ROOT, "outcome_to", request.getOutcomeTo());
    checkGroup(checks, Path.ROOT.in("group"), request.getGroup());
  }

  public static void checkGroup(Checks checks, Path path, NewGroup group) {
    checks.items(path, "tasks", group.getTasksCount());
    checks.range(
        path, "needed", group.getNeeded(), 0, group.getCollect() ? 0 : group.getTasksCount());
    for (int i = 0; i < group.getTasksCount() && !checks.failed(); i++) {
      NewTask task = group.getTasks(i);
      if (!task.getId().isEmpty()) {
        checks.fail(
            path.in("tasks", i),
            "id",
            Checks.shown(task.getId()),
            "leave it empty, because the server assigns the ids of a group's tasks");
      }
      TaskChecks.newTask(checks, path.in("tasks", i), task);
    }
  }

  private Reply submit(Fleet fleet, SubmitGroupRequest request) {
    NewGroup.Builder content = request.getGroup().toBuilder();
    content.getTasksBuilderList().forEach(task -> task.clearTraceparent().clearTracestate());
    long hash =
        Hash64.of(
            request.getOutcomeTo(), Hash64.of(Envelope.identity(content.build()).toByteArray()));
    TaskGroup there = groups.get(fleet, request.getGroupId());
    if (there != null && there.getContentHash() != hash) {
      return Refusals.reply(Refusals.taken("group", there.getId()));
    }
    Optional<Refusal> refusal =
        there != null
            ? Optional.empty()
            : OutcomeMail.check(fleet, request.getOutcomeTo())
                .or(
                    () ->
                        groups.submit(
                            fleet,
                            TaskGroup.newBuilder()
                                .setId(request.getGroupId())
                                .setOutcomeTo(request.getOutcomeTo())
                                .setContentHash(hash),
                            request.getGroup()));
    return refusal
        .map(Refusals::reply)
        .orElseGet(
            () ->
                Reply.newBuilder()
                    .setSubmitGroup(SubmitGroupResponse.newBuilder().setApplied(replica.applied()))
                    .build());
  }

  @Override
  public void rebuild(Fleet fleet) {
    groups.rows.rebuild(fleet);
  }

  @Override
  public boolean sweepFirst() {
    return groups.rows.sweepFirst(groups::due);
  }
}
