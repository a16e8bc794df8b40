package io.caxton.server.ratis.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A follower's request to be told everything at once, since readers wait there. Thread-safe. */
public final class Hurry {
  private static final Logger LOG = LoggerFactory.getLogger(Hurry.class);

  /** For so long a leader heeds it. */
  public static final long NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Dialer dialer;
  private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - NANOS);

  Hurry(Dialer dialer) {
    this.dialer = dialer;
  }

  /** Does not wait, and does nothing if it was just asked. */
  public void ask(RaftServer.Division division) {
    long now = System.nanoTime();
    long last = askedNanos.get();
    RaftPeerId leader = division.getInfo().getLeaderId();
    if (now - last >= NANOS / 2
        && leader != null
        && !leader.equals(division.getId())
        && askedNanos.compareAndSet(last, now)) {
      RaftRpcRequestProto envelope =
          ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), leader).build();
      Thread.ofVirtual().name("raft-hurry").start(() -> send(envelope));
    }
  }

  private void send(RaftRpcRequestProto envelope) {
    try {
      dialer.call(
          envelope,
          ReadIndexRequestProto.newBuilder().setServerRequest(envelope).build(),
          ReadIndexReplyProto.class);
    } catch (IOException e) {
      LOG.debug("could not ask the leader for an immediate update: {}", e.toString());
    }
  }
}
