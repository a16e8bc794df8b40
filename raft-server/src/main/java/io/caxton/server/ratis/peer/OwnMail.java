package io.caxton.server.ratis.peer;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Takes only what is meant for this node. Addresses change hands: a leader that dials one where
 * another member is by now would count that member's log twice.
 */
final class OwnMail<Q> extends SimpleForwardingServerCallListener<Q> {
  private final ByteString self;
  private final Cut cut;
  private final Whereabouts whereabouts;
  private final LeaderLine line;
  private final ServerCall<Q, ?> call;
  private boolean refused;
  private volatile boolean broken;

  OwnMail(
      ByteString self,
      Cut cut,
      Whereabouts whereabouts,
      LeaderLine line,
      ServerCall<Q, ?> call,
      ServerCall.Listener<Q> next) {
    super(next);
    this.self = self;
    this.cut = cut;
    this.whereabouts = whereabouts;
    this.line = line;
    this.call = call;
  }

  @Override
  public void onMessage(Q message) {
    if (refused) {
      return;
    }
    RaftRpcRequestProto envelope = envelope(message);
    ByteString receiver = envelope.getReplyId();
    if (!receiver.isEmpty() && !receiver.equals(self)) {
      refuse("this is " + self.toStringUtf8() + ", not " + receiver.toStringUtf8());
    } else if (cut.stops(envelope)) {
      refuse("cut off by a drill");
    } else {
      if (message instanceof AppendEntriesRequestProto append) {
        line.heard(this);
        whereabouts.arriving(append.getEntriesList());
      }
      super.onMessage(message);
    }
  }

  private void refuse(String why) {
    refused = true;
    call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
  }

  @Override
  public void onHalfClose() {
    if (!refused) {
      super.onHalfClose();
    }
  }

  @Override
  public void onCancel() {
    broken = !refused;
    line.broke(this);
    super.onCancel();
  }

  boolean isBroken() {
    return broken;
  }

  private static RaftRpcRequestProto envelope(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto append -> append.getServerRequest();
      case RequestVoteRequestProto vote -> vote.getServerRequest();
      case StartLeaderElectionRequestProto stand -> stand.getServerRequest();
      case InstallSnapshotRequestProto install -> install.getServerRequest();
      case ReadIndexRequestProto read -> read.getServerRequest();
      default -> RaftRpcRequestProto.getDefaultInstance();
    };
  }
}
