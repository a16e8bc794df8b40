package io.caxton.server.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.caxton.server.consensus.Consensus;
import io.caxton.server.engine.Views;
import io.caxton.server.error.RefusedException;
import io.caxton.server.read.KeyToken;
import io.caxton.server.read.PinnedLists;
import io.caxton.server.read.ReadBarrier;
import io.caxton.server.read.ReadThreads;
import io.caxton.server.read.Scan;
import io.caxton.state.request.ReadChecks;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.ReadOptions;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The way of every read: form; barrier, position or stale; then a view; then the answer. */
public final class Reads {
  private static final long TIMEOUT_MILLIS = 5_000;

  private final ReadBarrier barrier;
  private final Views views;
  private final PinnedLists lists;
  private final ReadThreads scans;
  private final ReadThreads pages;
  private final Consensus consensus;
  private final Runnable refuseIfApart;
  private final Consumer<Message> rateLimit;
  private final String selfId;

  /**
   * @param scans for what goes through a whole fleet
   * @param pages for the later pages of lists, which are soon made
   */
  public Reads(
      ReadBarrier barrier,
      Views views,
      PinnedLists lists,
      ReadThreads scans,
      ReadThreads pages,
      Consensus consensus,
      Runnable refuseIfApart,
      Consumer<Message> rateLimit,
      String selfId) {
    this.barrier = barrier;
    this.views = views;
    this.lists = lists;
    this.scans = scans;
    this.pages = pages;
    this.consensus = consensus;
    this.refuseIfApart = refuseIfApart;
    this.rateLimit = rateLimit;
    this.selfId = selfId;
  }

  /** A state that is as new as the options ask. */
  public CompletableFuture<State> state(ReadOptions options) {
    return switch (options.getConsistency()) {
      case LINEARIZABLE -> current();
      case AT_LEAST_POSITION -> at(options.getMinPosition());
      case STALE -> CompletableFuture.completedFuture(views.newest());
      case UNRECOGNIZED ->
          throw new IllegalArgumentException("unrecognized read options: " + options);
    };
  }

  private CompletableFuture<State> at(long position) {
    CompletableFuture<State> state = views.atPosition(position);
    if (state.isDone()) {
      return state;
    }
    consensus.hurry();
    return state
        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .exceptionallyAsync(
            timeout -> {
              throw RefusedException.retryLater(
                  ErrorReason.NO_QUORUM,
                  "min_position %d was not reached in time: this node is at position %d"
                      .formatted(position, views.newest().position()),
                  100);
            });
  }

  private CompletableFuture<State> current() {
    try {
      refuseIfApart.run();
    } catch (RefusedException apart) {
      return CompletableFuture.failedFuture(apart);
    }
    return barrier.current();
  }

  public ReadInfo info(State state, ReadOptions options) {
    ReadInfo.Builder info =
        ReadInfo.newBuilder()
            .setPosition(state.position())
            .setTickMillis(state.tick())
            .setNodeId(selfId);
    if (options.getConsistency() != ReadOptions.Consistency.LINEARIZABLE) {
      info.setLagMillis(consensus.status().leaderSilenceMillis());
    }
    return info.build();
  }

  /** UnaryReplies a read of a few rows from a state as new as it asks for. */
  public <R> void answer(
      StreamObserver<R> call,
      Message request,
      ReadOptions options,
      BiFunction<State, ReadInfo, R> answer) {
    UnaryReplies.send(
        call,
        () -> {
          admit(request);
          return state(options).thenApply(state -> answer.apply(state, info(state, options)));
        });
  }

  /** As {@link #answer}, of what goes through a whole fleet. */
  public <R> void answerScan(
      StreamObserver<R> call,
      Message request,
      ReadOptions options,
      BiFunction<State, ReadInfo, R> answer) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    UnaryReplies.send(
        call,
        () -> {
          admit(request);
          return scan(options, answer, gone);
        });
  }

  /** What waits for a thread holds no state; the one there is by then is newer than asked for. */
  public <R> CompletableFuture<R> scan(
      ReadOptions options, BiFunction<State, ReadInfo, R> answer, CompletableFuture<Void> gone) {
    return state(options)
        .thenCompose(
            newEnough ->
                scans.run(
                    () -> {
                      State state = views.newest();
                      return answer.apply(state, info(state, options));
                    },
                    gone));
  }

  /**
   * UnaryReplies with one page of a list, which is made only for the first one.
   *
   * @param query the request without page and options: what the pages of one list have in common
   * @param list its items as they are to be sent
   */
  public <T extends MessageLite, R> void answerPage(
      StreamObserver<R> call,
      Message request,
      Message query,
      Page page,
      ReadOptions options,
      Function<State, List<T>> list,
      Function<PinnedLists.Slice<T>, R> answer) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    UnaryReplies.send(
        call,
        () -> {
          admit(request);
          return page(query, page, options, list, answer, gone);
        });
  }

  /** As {@link #answerPage}, for a request that was checked; gives the answer. */
  public <T extends MessageLite, R> CompletableFuture<R> page(
      Message query,
      Page page,
      ReadOptions options,
      Function<State, List<T>> list,
      Function<PinnedLists.Slice<T>, R> answer,
      CompletableFuture<Void> gone) {
    return PinnedLists.isFirst(page)
        ? scan(
            options,
            (state, info) -> answer.apply(lists.first(query, list.apply(state), info, page)),
            gone)
        : pages.run(() -> answer.apply(lists.next(query, page)), gone);
  }

  /** As {@link #answerPage}, for a scan of an on-disk table that is read one page at a time. */
  public <T extends MessageLite, R> void answerStream(
      StreamObserver<R> call,
      Message request,
      Message query,
      Page page,
      ReadOptions options,
      Scan<T> scan,
      Function<PinnedLists.Slice<T>, R> answer) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    UnaryReplies.send(
        call,
        () -> {
          admit(request);
          return streamPage(query, page, options, scan, answer, gone);
        });
  }

  /** As {@link #answerStream}, for a request that was checked; returns the response. */
  public <T extends MessageLite, R> CompletableFuture<R> streamPage(
      Message query,
      Page page,
      ReadOptions options,
      Scan<T> scan,
      Function<PinnedLists.Slice<T>, R> answer,
      CompletableFuture<Void> gone) {
    return PinnedLists.isFirst(page)
        ? scan(
            options,
            (state, info) -> answer.apply(lists.first(query, scan, state, info, page)),
            gone)
        : scans.run(() -> answer.apply(lists.next(query, page)), gone);
  }

  /**
   * As {@link #answerStream}, for the lists that a resuming run needs. They do not wait behind
   * scans of a whole fleet, and their tokens never expire.
   */
  public <T extends MessageLite, R> void answerHistory(
      StreamObserver<R> call,
      Message request,
      Message query,
      Page page,
      ReadOptions options,
      Scan<T> scan,
      Function<PinnedLists.Slice<T>, R> answer) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    UnaryReplies.send(
        call,
        () -> {
          admit(request);
          Optional<KeyToken> token =
              PinnedLists.isFirst(page)
                  ? Optional.empty()
                  : Optional.of(KeyToken.parse(query, page));
          Supplier<R> read =
              () -> {
                State state = views.newest();
                return answer.apply(
                    token
                        .orElse(KeyToken.first(state))
                        .read(query, scan, state, info(state, options), page));
              };
          return token
              .map(later -> at(later.position()))
              .orElseGet(() -> state(options))
              .thenCompose(newEnough -> pages.run(read, gone));
        });
  }

  /** Validates a read and counts it towards its fleet's request rate. */
  public void admit(Message request) {
    check(request);
    rateLimit.accept(request);
  }

  public static void check(Message request) {
    RefusedException.throwIf(ReadChecks.check(request));
  }
}
