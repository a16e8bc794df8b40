package io.caxton.client.run;

import io.caxton.client.call.Calls;
import io.caxton.client.trace.Traced;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetGroupResponse;
import io.caxton.v1.GroupsGrpc;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewTask;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitGroupResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The groups of tasks of one fleet. */
public final class Groups {
  private final Calls calls;
  private final String fleet;

  /** For the library itself. */
  public Groups(Calls calls, String fleet) {
    this.calls = calls;
    this.fleet = fleet;
  }

  /** Succeeds when all have completed; the first that does not cancels the rest. */
  public static NewGroup all(List<NewTask> tasks) {
    return some(0, tasks);
  }

  /** The first that completes cancels the rest. */
  public static NewGroup any(List<NewTask> tasks) {
    return some(1, tasks);
  }

  /** The rest is cancelled when so many have completed, or cannot any more. */
  public static NewGroup some(int needed, List<NewTask> tasks) {
    return NewGroup.newBuilder().setNeeded(needed).addAllTasks(Traced.tasks(tasks)).build();
  }

  /** Waits for the end of each, whatever it is. */
  public static NewGroup collect(List<NewTask> tasks) {
    return all(tasks).toBuilder().setCollect(true).build();
  }

  /** Outside of a handler. Its end is told to the agent {@code outcomeTo}, unless that is "". */
  public CompletableFuture<SubmitGroupResponse> submit(
      String groupId, NewGroup group, String outcomeTo) {
    NewGroup slim = calls.references().slim(group);
    return calls.mutate(
        GroupsGrpc.getSubmitGroupMethod(),
        call ->
            SubmitGroupRequest.newBuilder()
                .setGroupId(groupId)
                .setGroup(slim)
                .setOutcomeTo(outcomeTo)
                .setCall(call)
                .setFleet(fleet)
                .build(),
        0);
  }

  /** One page; sets the fleet. */
  public CompletableFuture<GetGroupResponse> get(GetGroupRequest request) {
    return calls.read(
        GroupsGrpc.getGetGroupMethod(),
        request.toBuilder().setFleet(fleet).build(),
        request.getRead());
  }
}
