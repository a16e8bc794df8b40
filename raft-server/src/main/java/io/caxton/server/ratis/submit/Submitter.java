package io.caxton.server.ratis.submit;

import io.caxton.server.consensus.NotAppendedException;
import io.caxton.server.consensus.Proposal;
import io.caxton.server.error.Fatal;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Gives proposals to the division of this very process. Not through {@code
 * RaftServer.submitClientRequestAsync}: that hops threads and blocks the caller, at a fifth of the
 * throughput.
 */
public final class Submitter {
  /** A caller that was refused is back by then. */
  private static final long JUST_NANOS = 1_000_000_000;

  private final RaftClientAsynchronousProtocol division;
  private final RaftPeerId self;
  private final RaftGroupId group;

  /** New for each start: Ratis answers a repeated (client, call) with the old reply. */
  private final ClientId client = ClientId.randomId();

  private final AtomicLong calls = new AtomicLong();
  private final LongPredicate isOver;
  private final AtomicLong applied = new AtomicLong();
  private volatile long refusedNanos = System.nanoTime() - JUST_NANOS;

  /**
   * @param isOver whether this node has led in a later term than this
   */
  public Submitter(RaftServer.Division division, LongPredicate isOver) {
    this.isOver = isOver;
    this.division = (RaftClientAsynchronousProtocol) division;
    this.self = division.getId();
    this.group = division.getMemberId().getGroupId();
  }

  public ClientId client() {
    return client;
  }

  public long nextCall() {
    return calls.incrementAndGet();
  }

  /** Records of this node that were committed and applied here. */
  public long applied() {
    return applied.get();
  }

  /** Whether this leader refused a record a moment ago, for no reason that lies in the record. */
  public boolean hasJustRefused() {
    return System.nanoTime() - refusedNanos < JUST_NANOS;
  }

  public CompletableFuture<Void> submit(Proposal proposal) {
    // The log asks again, under its lock; but what it refuses there never gives back its share of
    // what may wait.
    if (isOver.test(proposal.term())) {
      return CompletableFuture.failedFuture(
          new NotAppendedException(
              NotAppendedException.Reason.NOT_READY,
              "the write was proposed in term " + proposal.term() + ", which has ended"));
    }
    Submission submission = new Submission(proposal);
    if (submission.size() > Submission.BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new NotAppendedException(
              NotAppendedException.Reason.TOO_LARGE,
              "a log record of "
                  + submission.size()
                  + " bytes exceeds the limit of "
                  + Submission.BYTES_MAX
                  + " bytes"));
    }
    RaftClientRequest request =
        RaftClientRequest.newBuilder()
            .setClientId(client)
            .setServerId(self)
            .setGroupId(group)
            .setCallId(nextCall())
            .setMessage(submission)
            .setType(RaftClientRequest.writeRequestType())
            .build();
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = division.submitClientRequestAsync(request);
    } catch (IOException | RuntimeException e) {
      return CompletableFuture.failedFuture(Failures.of(submission, e));
    }
    submission.outcome().thenRun(applied::incrementAndGet);
    reply.whenComplete(Fatal.guard((answer, thrown) -> complete(submission, answer, thrown)));
    return submission.outcome();
  }

  /** Ratis fails in three ways: it throws, the future fails, or the reply carries an exception. */
  private void complete(Submission submission, RaftClientReply answer, Throwable thrown) {
    Throwable failure = thrown != null ? thrown : answer.getException();
    if (failure == null) {
      submission.markApplied();
    } else {
      if (Failures.isOfTheLeader(failure)) {
        refusedNanos = System.nanoTime();
      }
      submission.outcome().completeExceptionally(Failures.of(submission, failure));
    }
  }
}
