package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.group.GroupStore;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetGroupResponse;
import io.caxton.v1.GroupsGrpc;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskOutcome;
import io.grpc.stub.StreamObserver;
import java.util.stream.Stream;

/** Groups over gRPC. */
final class GroupsService extends GroupsGrpc.GroupsImplBase {
  private final Reads reads;

  GroupsService(Reads reads) {
    this.reads = reads.prompt();
  }

  @Override
  public void getGroup(GetGroupRequest request, StreamObserver<GetGroupResponse> call) {
    GetGroupResponse.Builder response = GetGroupResponse.newBuilder();
    reads.answerStream(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        state -> outcomes(state.fleet(request.getFleet()), request.getGroupId(), response),
        slice ->
            response
                .setInfo(slice.info())
                .addAllOutcomes(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }

  private static Stream<TaskOutcome> outcomes(
      FleetView fleet, String id, GetGroupResponse.Builder firstPage) {
    TaskGroup group = fleet.rows(FleetTable.GROUPS).get(id);
    if (group == null) {
      throw RefusedException.notFound("group", id);
    }
    firstPage.setGroup(group);
    return GroupStore.members(group).stream()
        .map(
            task ->
                fleet
                    .rows(FleetTable.GROUP_OUTCOMES)
                    .getOrDefault(task, TaskOutcome.newBuilder().setTaskId(task).build()));
  }
}
