package io.caxton.server.ratis.append;

import io.caxton.server.ratis.link.Dialer;
import io.caxton.server.ratis.link.Link;
import java.io.IOException;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Ships the leader's snapshot, which is a manifest only, to a follower that is behind the log. */
final class SnapshotOffer {
  private static final int TIMEOUT_MILLIS = 20_000;

  private SnapshotOffer() {}

  /** Returns when the follower has it, or a newer one. */
  static void make(LogAppender appender, SnapshotInfo snapshot, Dialer dialer) throws IOException {
    FollowerInfo follower = appender.getFollower();
    try (Link link = dialer.open(follower.getId())) {
      for (InstallSnapshotRequestProto chunk :
          appender.newInstallSnapshotRequests(UUID.randomUUID().toString(), snapshot)) {
        follower.updateLastRpcSendTime(false);
        InstallSnapshotReplyProto reply =
            link.call(chunk, InstallSnapshotReplyProto.class, TIMEOUT_MILLIS);
        follower.updateLastRpcResponseTime();
        InstallSnapshotResult result = reply.getResult();
        if (result == InstallSnapshotResult.NOT_LEADER) {
          appender.onFollowerTerm(reply.getTerm());
        }
        if (result == InstallSnapshotResult.ALREADY_INSTALLED) {
          // The follower would reject the further chunks of a large manifest.
          break;
        }
        if (result != InstallSnapshotResult.SUCCESS) {
          throw new IOException("the follower responded to the snapshot with " + result);
        }
      }
    } catch (IllegalStateException replacedMeanwhile) {
      throw new IOException("the snapshot could not be read", replacedMeanwhile);
    }
    follower.setSnapshotIndex(snapshot.getIndex());
    follower.setAttemptedToInstallSnapshot();
  }
}
