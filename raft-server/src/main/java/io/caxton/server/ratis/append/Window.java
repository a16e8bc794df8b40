package io.caxton.server.ratis.append;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.util.Timestamp;

/**
 * The requests on one link that the follower has yet to answer. Only one is under way until the
 * follower has shown that its log fits where the leader sends. Thread-safe.
 */
final class Window {
  static final int REQUESTS_MAX = 8;

  /** For a reply; and a millisecond more for so many bytes, as over a slow line. */
  private static final long PATIENCE_MILLIS = 3_000;

  private static final long BYTES_PER_MILLI = 128;

  /**
   * @param index of its first entry; without entries, of the one that would come next
   */
  record Sent(long callId, long index, int bytes, Timestamp at) {}

  private final List<Sent> underWay = new ArrayList<>(REQUESTS_MAX);
  private boolean fits;
  private OptionalLong asked = OptionalLong.empty();
  private Optional<IOException> failure = Optional.empty();

  synchronized boolean hasRoom() {
    return underWay.size() < (fits ? REQUESTS_MAX : 1);
  }

  synchronized boolean isEmpty() {
    return underWay.isEmpty();
  }

  /** Whether the follower took the last request. */
  synchronized boolean fits() {
    return fits;
  }

  synchronized void sent(Sent request) {
    underWay.add(request);
  }

  /** Returns the request that this answers. */
  synchronized Sent answered(AppendEntriesReplyProto reply) throws ProtocolException {
    Sent request = remove(reply.getServerReply().getCallId());
    if (reply.getResult() == AppendResult.SUCCESS) {
      fits = asked.isEmpty();
    } else {
      fits = false;
      // What was sent behind a refused request is refused for that one's sake.
      if (asked.isEmpty()) {
        long next = reply.getNextIndex();
        asked =
            OptionalLong.of(
                reply.getResult() != AppendResult.INCONSISTENCY
                    ? request.index
                    : next == request.index ? Math.max(0, next - 1) : next);
      }
    }
    return request;
  }

  private Sent remove(long callId) throws ProtocolException {
    for (int i = 0; i < underWay.size(); i++) {
      if (underWay.get(i).callId == callId) {
        return underWay.remove(i);
      }
    }
    throw new ProtocolException(
        "the follower responded to call " + callId + ", which is not in flight");
  }

  /** Where to go on after a refusal, once all is answered; told once. */
  synchronized OptionalLong takeAsked() {
    if (!underWay.isEmpty()) {
      return OptionalLong.empty();
    }
    OptionalLong index = asked;
    asked = OptionalLong.empty();
    return index;
  }

  /** Where to go on by another link. */
  synchronized long resumeAt(long nextIndex) {
    return asked.orElse(underWay.isEmpty() ? nextIndex : underWay.getFirst().index);
  }

  synchronized boolean isOverdue() {
    return !underWay.isEmpty()
        && underWay.getFirst().at.elapsedTimeMs()
            > PATIENCE_MILLIS + underWay.stream().mapToLong(Sent::bytes).sum() / BYTES_PER_MILLI;
  }

  synchronized void fail(IOException why) {
    failure = failure.or(() -> Optional.of(why));
  }

  synchronized void requireWhole() throws IOException {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }
}
