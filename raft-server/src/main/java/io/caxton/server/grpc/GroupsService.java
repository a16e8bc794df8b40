package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.group.GroupStore;
import io.caxton.state.table.Keyed;
import io.caxton.v1.GetGroupRequest;
import io.caxton.v1.GetGroupResponse;
import io.caxton.v1.GroupsGrpc;
import io.caxton.v1.TaskGroup;
import io.caxton.v1.TaskOutcome;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Groups over gRPC. */
final class GroupsService extends GroupsGrpc.GroupsImplBase {
  private final Reads reads;

  GroupsService(Reads reads) {
    this.reads = reads;
  }

  @Override
  public void getGroup(GetGroupRequest request, StreamObserver<GetGroupResponse> call) {
    GetGroupResponse.Builder response = GetGroupResponse.newBuilder();
    reads.answerHistory(
        call,
        request,
        request.toBuilder().clearPage().clearRead().build(),
        request.getPage(),
        request.getRead(),
        (state, after) ->
            outcomes(state.fleet(request.getFleet()), request.getGroupId(), after, response),
        slice ->
            response
                .setInfo(slice.info())
                .addAllOutcomes(slice.items())
                .setNextPageToken(slice.nextToken())
                .build());
  }

  private static Stream<Keyed<TaskOutcome>> outcomes(
      FleetView fleet, String id, ByteString after, GetGroupResponse.Builder firstPage) {
    TaskGroup group = fleet.rows(FleetTable.GROUPS).get(id);
    if (group == null) {
      throw RefusedException.notFound("group", id);
    }
    if (after.isEmpty()) {
      firstPage.setGroup(group);
    }
    List<String> members = GroupStore.members(group);
    return Keyed.numbered(
        IntStream.range(0, members.size()),
        after,
        i ->
            fleet
                .rows(FleetTable.GROUP_OUTCOMES)
                .getOrDefault(
                    members.get(i), TaskOutcome.newBuilder().setTaskId(members.get(i)).build()));
  }
}
