package io.caxton.server.grpc.stream;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.GrpcErrors;
import io.caxton.server.read.AnswerBudget;
import io.caxton.server.read.ResponseMemory;
import io.caxton.state.feed.Feed;
import io.caxton.state.feed.FeedChange;
import io.caxton.state.feed.FeedRead;
import io.caxton.state.fleet.Fleets;
import io.caxton.v1.Agent;
import io.caxton.v1.Change;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.Conflict;
import io.caxton.v1.Conversation;
import io.caxton.v1.Detail;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Journal;
import io.caxton.v1.Noun;
import io.caxton.v1.Refusal;
import io.caxton.v1.Route;
import io.caxton.v1.Saga;
import io.caxton.v1.Schedule;
import io.caxton.v1.Task;
import io.caxton.v1.ValueChange;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** One watcher: a cursor and a filter. Moved on by the hub's thread only. */
public final class WatchStream implements WatchHub.Pumped {
  private static final int CHANGES_MAX = 500;

  /**
   * What one command changed comes in one response if it is no more than this, for a reader that
   * goes on after a part of it gets that part again. Below the 4 MiB that gRPC clients take.
   */
  private static final long COMMAND_BYTES_MAX = 3 << 20;

  private static final long ASK_AGAIN_NANOS = 1_000_000_000L;

  private final WatchRequest request;
  private final String fleet;
  private final ServerCallStreamObserver<WatchResponse> call;
  private final Supplier<Feed> feed;
  private final Supplier<CompletableFuture<Long>> clusterPosition;

  /** All changes up to this position were sent. */
  private long cursor;

  /** And so many of those after it: the first part of what one command changed. */
  private int ahead;

  private boolean started;
  private long sentNanos;

  /** The leader's position, requested only if the reader is ahead of this node. */
  private CompletableFuture<Long> asked;

  private long askedNanos;

  public WatchStream(
      WatchRequest request,
      ServerCallStreamObserver<WatchResponse> call,
      Supplier<Feed> feed,
      Supplier<CompletableFuture<Long>> clusterPosition) {
    this.clusterPosition = clusterPosition;
    this.request = request;
    this.fleet = Fleets.nameOf(request.getFleet());
    this.call = call;
    this.feed = feed;
    this.cursor = request.getFromPosition();
  }

  /** Sends what is there and what the reader takes; false when the stream has ended. */
  @Override
  public boolean pump(long nowNanos) {
    if (call.isCancelled()) {
      return false;
    }
    Feed current = feed.get();
    if (cursor > current.publishedPosition()) {
      askLeader(nowNanos);
      Future.State answer = asked.state();
      if (answer == Future.State.SUCCESS && asked.resultNow() < cursor) {
        call.onError(GrpcErrors.of(notReached(asked.resultNow())));
        return false;
      }
      if (answer == Future.State.RUNNING && !started) {
        return true;
      }
    }
    if (!started) {
      started = true;
      sentNanos = nowNanos;
      if (cursor == 0) {
        cursor = current.publishedPosition();
      }
      call.onNext(WatchResponse.newBuilder().setPosition(cursor).build());
    }
    while (call.isReady() && ResponseMemory.PROCESS.admits(ResponseMemory.SMALL_BYTES)) {
      switch (current.read(cursor, CHANGES_MAX)) {
        case FeedRead.Compacted compacted -> {
          call.onError(
              GrpcErrors.of(
                  current.isBeforeRestore(cursor)
                      ? restored(compacted.firstPosition())
                      : compacted(compacted.firstPosition())));
          return false;
        }
        case FeedRead.Batch batch -> {
          if (batch.upToPosition() <= cursor) {

            progress(nowNanos);
            return true;
          }
          send(batch, nowNanos);
        }
      }
    }
    return true;
  }

  /**
   * Only the leader can tell a position that does not exist from one that this node still lacks.
   */
  private void askLeader(long nowNanos) {
    if (asked == null
        || (started
            && asked.isCompletedExceptionally()
            && nowNanos - askedNanos >= ASK_AGAIN_NANOS)) {
      asked = clusterPosition.get();
      askedNanos = nowNanos;
    }
  }

  /** Sends as much of it as one response takes; the next look at the feed finds the rest. */
  private void send(FeedRead.Batch batch, long nowNanos) {
    List<FeedChange> changes = batch.changes();
    WatchResponse.Builder response = WatchResponse.newBuilder();
    int next = fill(response, changes);
    if (next == changes.size()) {
      cursor = batch.upToPosition();
      ahead = 0;
    } else {
      int first = firstOfCommand(changes, next);
      cursor = first == 0 ? cursor : changes.get(first - 1).position();
      ahead = next - first;
    }
    if (response.getChangesCount() > 0) {
      call.onNext(response.setPosition(cursor).build());
      sentNanos = nowNanos;
    }
  }

  /**
   * Adds the changes of whole commands, or a part of those of one command if they are too many.
   *
   * @return which change comes next
   */
  private int fill(WatchResponse.Builder response, List<FeedChange> changes) {
    long bytes = 0;
    int ofWholeCommands = 0;
    for (int i = ahead; i < changes.size(); i++) {
      if (i == 0 || changes.get(i - 1).position() != changes.get(i).position()) {
        ofWholeCommands = response.getChangesCount();
      }
      if (!matches(changes.get(i))) {
        continue;
      }
      Change change = Feed.toChange(changes.get(i));
      bytes += AnswerBudget.bytesOf(change);
      if (ofWholeCommands > 0 && bytes > AnswerBudget.BYTES_MAX) {
        while (response.getChangesCount() > ofWholeCommands) {
          response.removeChanges(response.getChangesCount() - 1);
        }
        return firstOfCommand(changes, i);
      }
      if (response.getChangesCount() > 0 && bytes > COMMAND_BYTES_MAX) {
        return i;
      }
      response.addChanges(change);
    }
    return changes.size();
  }

  private static int firstOfCommand(List<FeedChange> changes, int index) {
    int first = index;
    while (first > 0 && changes.get(first - 1).position() == changes.get(index).position()) {
      first--;
    }
    return first;
  }

  private void progress(long nowNanos) {
    if (nowNanos - sentNanos >= WatchHub.PROGRESS_NANOS) {
      call.onNext(WatchResponse.newBuilder().setPosition(cursor).build());
      sentNanos = nowNanos;
    }
  }

  private boolean matches(FeedChange entry) {
    if (!entry.fleet().equals(fleet) || (entry.isTask() && !wants(Noun.NOUN_TASK))) {
      return false;
    }
    return switch (entry.resource()) {
      case Agent agent -> wants(Noun.NOUN_AGENT, agent.getId());
      case Route route -> wants(Noun.NOUN_ROUTE, route.getName());
      case Conversation conversation -> wants(Noun.NOUN_CONVERSATION, conversation.getId());
      case Saga saga -> wants(Noun.NOUN_SAGA, saga.getId());
      case Task task ->
          wants(Noun.NOUN_TASK, task.getId())
              && (request.getQueue().isEmpty() || request.getQueue().equals(task.getQueue()));
      case Journal journal -> wants(Noun.NOUN_JOURNAL, journal.getAgentId());
      case Checkpoint checkpoint -> wants(Noun.NOUN_CHECKPOINT, checkpoint.getAgentId());
      case Schedule schedule -> wants(Noun.NOUN_SCHEDULE, schedule.getId());
      // Programs that ask for all nouns may be older than these.
      case ValueChange value ->
          request.getNounsCount() > 0 && wants(Noun.NOUN_VALUE, value.getValue().getName());
      case Conflict conflict ->
          request.getNounsCount() > 0 && wants(Noun.NOUN_CONFLICT, conflict.getId());
      default -> false;
    };
  }

  private boolean wants(Noun noun, String id) {
    return wants(noun) && id.startsWith(request.getIdPrefix());
  }

  private boolean wants(Noun noun) {
    return request.getNounsCount() == 0 || request.getNounsList().contains(noun);
  }

  private static RefusedException compacted(long firstPosition) {
    return changesGone(
        "the changes at this position have been compacted; the oldest retained "
            + "position is "
            + firstPosition,
        firstPosition);
  }

  private static RefusedException restored(long firstPosition) {
    return RefusedException.of(
        changesGone(
                "this position is from before the cluster was restored from a backup",
                firstPosition)
            .refusal()
            .toBuilder()
            .addDetails(Detail.newBuilder().setKey("restored").setValue("true"))
            .build());
  }

  /** The reason is COMPACTED because clients recover in the same way: they list, then watch. */
  private RefusedException notReached(long newest) {
    String why =
        cursor
            + " is in the future: this cluster is at position "
            + newest
            + ". The position is mistyped, or the cluster was recreated or restored";
    return RefusedException.of(
        changesGone(why, newest).refusal().toBuilder()
            .addDetails(
                Detail.newBuilder().setKey("current_position").setValue(Long.toString(newest)))
            .build());
  }

  private static RefusedException changesGone(String why, long firstPosition) {
    return RefusedException.of(
        Refusal.newBuilder()
            .setReason(ErrorReason.COMPACTED)
            .setField("from_position")
            .setMessage("from_position: " + why)
            .addDetails(
                Detail.newBuilder().setKey("first_position").setValue(Long.toString(firstPosition)))
            .build());
  }
}
