package io.caxton.server.ratis.append;

import io.caxton.server.ratis.link.Dialer;
import io.caxton.server.ratis.link.Link;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Heartbeats for one follower while nothing else is answered, on a link of their own: they never
 * wait behind entries or a disk. They say nothing about the log. Also watches the entries' link,
 * whose own threads may both wait for the network.
 */
final class Pulse implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Pulse.class);

  /**
   * After so long both links are dialled anew: TCP doubles its pauses, and would use a healed
   * network only seconds later. Longer than a pause of a busy peer.
   */
  private static final int SILENCE_MILLIS = 1_500;

  private static final long COMPLAINT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Appender appender;
  private final FollowerInfo follower;
  private final Dialer dialer;
  private final long periodMillis;
  private final Retries retries = new Retries();
  private long complainedNanos = System.nanoTime() - COMPLAINT_NANOS;

  Pulse(Appender appender, Dialer dialer) {
    this.appender = appender;
    this.dialer = dialer;
    follower = appender.getFollower();
    periodMillis = Math.max(1, appender.getServer().properties().minRpcTimeoutMs() / 2);
  }

  @Override
  public void run() {
    try {
      while (appender.isRunning()) {
        try (Link link = dialer.take(follower.getId())) {
          beatOn(link);
        } catch (IOException | RuntimeException e) {
          failed(e);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void beatOn(Link link) throws IOException, InterruptedException {
    while (appender.isRunning()) {
      appender.hangUpIfOverdue();
      long dueMillis =
          periodMillis - follower.getLastRespondedAppendEntriesSendTime().elapsedTimeMs();
      if (dueMillis > 0) {
        Thread.sleep(dueMillis);
      } else {
        Timestamp sent = Timestamp.currentTime();
        follower.updateLastRpcSendTime(true);
        appender.heard(link.call(heartbeat(), AppendEntriesReplyProto.class, SILENCE_MILLIS), sent);
        retries.succeeded();
      }
    }
  }

  private AppendEntriesRequestProto heartbeat() {
    // Ratis would name entry 0 as committed, whichever the follower has there.
    return appender
        .getLeaderState()
        .newAppendEntriesRequestProto(follower, List.of(), null, 0)
        .toBuilder()
        .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
        .build();
  }

  private void failed(Exception why) throws InterruptedException {
    appender.hangUpIfOverdue();
    if (follower.getLastRpcResponseTime().elapsedTimeMs() >= SILENCE_MILLIS) {
      if (why instanceof SocketTimeoutException silent) {
        appender.hangUp(silent);
      }
      if (appender.isRunning() && System.nanoTime() - complainedNanos >= COMPLAINT_NANOS) {
        complainedNanos = System.nanoTime();
        LOG.warn(
            "node {} does not respond on its Raft port: {}", follower.getId(), why.getMessage());
      }
    }
    Thread.sleep(retries.failed());
  }
}
