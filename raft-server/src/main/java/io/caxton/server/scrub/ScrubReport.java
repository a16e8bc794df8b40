package io.caxton.server.scrub;

import io.caxton.server.error.RefusedException;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetScrubRequest;
import io.caxton.v1.GetScrubResponse;
import io.caxton.v1.GetStatusResponse;
import io.caxton.v1.MemberStatus;
import io.caxton.v1.NodeScrub;
import io.caxton.v1.NodeScrub.Stage;
import io.caxton.v1.ScrubState;
import java.util.List;

/** Decides from the members' own reports whether a scrub is complete. */
public final class ScrubReport {
  private ScrubReport() {}

  public static GetScrubResponse of(
      GetScrubRequest request, ScrubState scrub, GetStatusResponse status) {
    long newest = scrub.getRequestedPosition();
    if (newest == 0) {
      throw RefusedException.of(
          ErrorReason.NOT_FOUND,
          "no scrub was ever started; start one with 'caxton cluster scrub'");
    }
    if (Long.compareUnsigned(request.getPosition(), newest) > 0) {
      throw RefusedException.invalid(
          "position",
          "position is "
              + Long.toUnsignedString(request.getPosition())
              + ", but the newest scrub has position "
              + newest);
    }
    long position = request.getPosition() == 0 ? newest : request.getPosition();
    List<NodeScrub> nodes =
        status.getMembersList().stream().map(member -> node(member, position)).toList();
    return GetScrubResponse.newBuilder()
        .setPosition(position)
        .addAllNodes(nodes)
        .setComplete(
            !nodes.isEmpty()
                && nodes.stream().allMatch(node -> node.getCleanPosition() >= position))
        .build();
  }

  private static NodeScrub node(MemberStatus member, long position) {
    NodeScrub.Builder node =
        member.getView().getScrub().toBuilder().setNodeId(member.getMember().getNodeId());
    if (!member.hasView()) {
      node.setStage(Stage.STAGE_UNREACHABLE);
    } else if (node.getCleanPosition() >= position) {
      node.setStage(Stage.STAGE_CLEAN).clearRemainingBytes().clearObstacle();
    } else if (!member.getView().hasScrub() || node.getStage() == Stage.STAGE_CLEAN) {
      // It has not seen this scrub yet.
      node.setStage(member.getView().getReady() ? Stage.STAGE_PREPARING : Stage.STAGE_CATCHING_UP);
    }
    return node.build();
  }
}
