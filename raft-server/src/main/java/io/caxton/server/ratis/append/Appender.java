package io.caxton.server.ratis.append;

import io.caxton.server.ratis.link.Dialer;
import io.caxton.server.ratis.link.Link;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the leader's log to one follower. Its own thread sends, a second one reads the replies,
 * and {@link Pulse} keeps the follower from standing for election.
 */
public final class Appender extends LogAppenderBase {
  private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

  /** In place of the time until the next heartbeat: how long a request may take to be built. */
  private static final long BUILD_MILLIS = 1_000;

  private record Line(Link link, Window window) {}

  private final Dialer dialer;
  private final Thread pulse;
  private final Pace pace = new Pace(System.nanoTime());
  private volatile Thread sender;
  private volatile Optional<Line> line = Optional.empty();
  private volatile long followerCommit = RaftLog.INVALID_LOG_INDEX;

  /** Beside the thread's permit, which a lock that the sender waits for may use up. */
  private volatile boolean woken;

  // Of the sender.
  private final Retries retries = new Retries();
  private long callId;

  public Appender(
      RaftServer.Division division, LeaderState leader, FollowerInfo follower, Dialer dialer) {
    super(division, leader, follower);
    this.dialer = dialer;
    pulse = thread("raft-pulse-", new Pulse(this, dialer));
  }

  private Thread thread(String name, Runnable work) {
    return Thread.ofPlatform()
        .group(getServer().getThreadGroup())
        .daemon()
        .name(name + getFollowerId())
        .unstarted(work);
  }

  @Override
  public void run() throws InterruptedException, RaftLogIOException {
    sender = Thread.currentThread();
    pulse.start();
    try {
      while (isRunning()) {
        try (Link link = dialer.open(getFollowerId())) {
          sendOn(new Line(link, new Window()));
        } catch (RaftLogIOException ownLog) {
          throw ownLog;
        } catch (IOException e) {
          LOG.debug("cannot replicate log entries to {}: {}", getFollowerId(), e.toString());
          Thread.sleep(retries.failed());
        }
      }
    } finally {
      pulse.interrupt();
    }
  }

  private void sendOn(Line open) throws IOException, InterruptedException {
    line = Optional.of(open);
    thread("raft-replies-", () -> readReplies(open)).start();
    try {
      while (isRunning()) {
        woken = false;
        open.window.requireWhole();
        long sleepNanos = pace.look(System.nanoTime());
        if (!(open.window.hasRoom() && sendNext(open)) && !woken) {
          LockSupport.parkNanos(sleepNanos);
        }
      }
    } finally {
      line = Optional.empty();
      getFollower().setNextIndex(open.window.resumeAt(getFollower().getNextIndex()));
    }
  }

  /** False if there is nothing to do now. */
  private boolean sendNext(Line open) throws IOException, InterruptedException {
    Window window = open.window;
    if (window.fits()) {
      retries.succeeded();
    }
    OptionalLong asked = window.takeAsked();
    if (asked.isPresent()) {
      getFollower().setNextIndex(Math.min(asked.getAsLong(), getRaftLog().getNextIndex()));
      Thread.sleep(retries.failed());
    }
    SnapshotInfo snapshot = shouldInstallSnapshot();
    if (snapshot != null) {
      if (!window.isEmpty()) {
        return false;
      }
      SnapshotOffer.make(this, snapshot, dialer);
      return true;
    }
    if (hasAppendEntries()) {
      return (pace.maySendEntries() || !window.fits())
          && send(open, newAppendEntriesRequest(++callId, false));
    }
    return window.isEmpty()
        && (!window.fits()
            || (pace.maySendCommit() && lacksCommit())
            || pace.isIdle(System.nanoTime()))
        && send(open, newAppendEntriesRequest(++callId, true));
  }

  private boolean send(Line open, AppendEntriesRequestProto request) throws IOException {
    // Asked after the log was read: else the entries may be those of the next leader.
    if (request == null || !isRunning()) {
      return false;
    }
    FollowerInfo follower = getFollower();
    long index = follower.getNextIndex();
    open.window.sent(
        new Window.Sent(callId, index, request.getSerializedSize(), Timestamp.currentTime()));
    follower.increaseNextIndex(index + request.getEntriesCount());
    follower.updateLastRpcSendTime(false);
    pace.sent(
        System.nanoTime(),
        request.getLeaderCommit() < getRaftLog().getLastCommittedIndex() && hasAppendEntries());
    boolean replays =
        pace.mayReplayAlone(System.nanoTime()) && !getServer().getInfo().isLeaderReady();
    open.link.send(
        replays ? request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build() : request);
    return true;
  }

  private boolean lacksCommit() {
    return followerCommit < getRaftLog().getLastCommittedIndex();
  }

  private void readReplies(Line open) {
    try {
      while (true) {
        AppendEntriesReplyProto reply =
            Link.as(AppendEntriesReplyProto.class, open.link.receive(Link.NO_TIME_LIMIT));
        followerCommit = reply.getFollowerCommit();
        Window.Sent request = open.window.answered(reply);
        if (reply.getResult() == AppendResult.SUCCESS) {
          matched(reply);
        }
        heard(reply, request.at());
        notifyLogAppender();
      }
    } catch (IOException | RuntimeException e) {
      hangUp(open, e instanceof IOException failure ? failure : new IOException(e));
    }
  }

  private void matched(AppendEntriesReplyProto reply) {
    long committed = getRaftLog().getLastCommittedIndex();
    // What it has committed it has, also if the reply to those entries was lost.
    long match = Math.max(reply.getMatchIndex(), Math.min(reply.getFollowerCommit(), committed));
    if (getFollower().updateMatchIndex(match)) {
      pace.matched(match, committed);
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  /** Any reply shows that the follower lives. */
  void heard(AppendEntriesReplyProto reply, Timestamp sent) {
    FollowerInfo follower = getFollower();
    follower.updateLastRpcResponseTime();
    follower.updateLastRespondedAppendEntriesSendTime(
        Timestamp.latest(sent, follower.getLastRespondedAppendEntriesSendTime()));
    follower.updateCommitIndex(reply.getFollowerCommit());
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      onFollowerTerm(reply.getTerm());
    }
  }

  /** Ratis calls it several times for each entry: the sender is woken only if it has work. */
  @Override
  public void notifyLogAppender() {
    Window window = line.map(Line::window).orElse(null);
    if (window != null
        && window.hasRoom()
        && (!window.fits()
            || (pace.maySendCommit() && window.isEmpty() && lacksCommit())
            || (pace.wantsEntries() && hasAppendEntries()))) {
      wake();
    }
  }

  private void wake() {
    woken = true;
    LockSupport.unpark(sender);
  }

  @Override
  public void triggerHeartbeat() {
    pace.hurry(System.nanoTime());
    wake();
  }

  void hangUpIfOverdue() {
    line.filter(open -> open.window.isOverdue())
        .ifPresent(
            open ->
                hangUp(
                    open, new IOException("the follower did not acknowledge log entries in time")));
  }

  void hangUp(IOException why) {
    line.ifPresent(open -> hangUp(open, why));
  }

  private void hangUp(Line open, IOException why) {
    open.window.fail(why);
    open.link.close();
    wake();
  }

  /** A follower waits for this before it serves its new leader: so not for a name's lookup. */
  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  public CompletableFuture<LifeCycle.State> stopAsync() {
    super.stopAsync();
    return CompletableFuture.completedFuture(LifeCycle.State.CLOSING);
  }

  @Override
  public long getHeartbeatWaitTimeMs() {
    return BUILD_MILLIS;
  }

  @Override
  public long getCallId() {
    return callId;
  }

  @Override
  public Comparator<Long> getCallIdComparator() {
    return Comparator.naturalOrder();
  }
}
