package io.caxton.server.ratis.submit;

import io.caxton.server.consensus.Proposal;
import io.caxton.server.ratis.disk.EntryHead;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * One proposal on its way through Ratis: its bytes, and the proposal itself, which comes back at
 * apply without being decoded again.
 */
public final class Submission implements Message {
  /** What one record may have: the entry's own fields need far less than the rest. */
  public static final int BYTES_MAX = EntryHead.ENTRY_BYTES_MAX - (64 << 10);

  private final Proposal proposal;
  private final ByteString content;
  private final CompletableFuture<Void> outcome = new CompletableFuture<>();
  private volatile boolean appendReached;

  Submission(Proposal proposal) {
    this.proposal = proposal;
    // Nobody else has the array, so it needs no copy.
    this.content = UnsafeByteOperations.unsafeWrap(proposal.record().toByteArray());
  }

  public Proposal proposal() {
    return proposal;
  }

  @Override
  public ByteString getContent() {
    return content;
  }

  /** Called under the log's lock, just before the entry gets its index. */
  public void reachAppend() {
    appendReached = true;
  }

  /** Until this is true the record is in no log; from then on nobody can tell without the log. */
  boolean appendReached() {
    return appendReached;
  }

  /** Ratis can lose its own reply if the leader steps down while it applies the record. */
  public void markApplied() {
    outcome.complete(null);
  }

  CompletableFuture<Void> outcome() {
    return outcome;
  }

  @Override
  public String toString() {
    return "record of " + content.size() + " bytes";
  }
}
