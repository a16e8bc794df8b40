package io.caxton.state.replica;

import io.caxton.state.body.BodyStore;
import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Refusals;
import io.caxton.state.table.TableContext;
import io.caxton.v1.Applied;
import io.caxton.v1.Refusal;
import io.caxton.v1.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;

/** What the stores and handlers of all nouns share. Apply thread only, but for the feed's reads. */
public final class Replica {
  private final Limits limits;
  private final Progress progress = new Progress();
  private final WorkLimit work = new WorkLimit(progress);
  private final CommandOutput output = new CommandOutput();
  private final Deadlines deadlines = new Deadlines();
  private final Fleets fleets;
  private final BodyStore bodies;
  private final Feed feed;
  private final Backlog backlog;
  private final Deque<Runnable> consequences = new ArrayDeque<>();
  private long stampedBytes;

  public Replica(Limits limits) {
    this.limits = limits;
    fleets = new Fleets(new TableContext(limits, progress::featureLevel));
    bodies = new BodyStore(() -> new StoredStreams(fleets.freeze().values()));
    feed = new Feed(limits.feedChangesMax(), limits.feedBytesMax());
    backlog = new Backlog(this);
  }

  /** The stored bytes of the running command's fleet, as the leader measured them. */
  public long stampedBytes() {
    return stampedBytes;
  }

  public void setStampedBytes(long bytes) {
    stampedBytes = bytes;
  }

  public Limits limits() {
    return limits;
  }

  public Progress progress() {
    return progress;
  }

  public WorkLimit work() {
    return work;
  }

  public Backlog backlog() {
    return backlog;
  }

  public CommandOutput output() {
    return output;
  }

  public Deadlines deadlines() {
    return deadlines;
  }

  public Fleets fleets() {
    return fleets;
  }

  public BodyStore bodies() {
    return bodies;
  }

  public Feed feed() {
    return feed;
  }

  /**
   * Part of the running command, once its handler is done: that may hold rows which this changes.
   */
  public void afterwards(Runnable consequence) {
    consequences.add(consequence);
  }

  /** At the end of each command. */
  public void drawConsequences() {
    while (!consequences.isEmpty()) {
      consequences.remove().run();
    }
  }

  /** For the reply of the running command. */
  public Applied applied() {
    return Applied.newBuilder().setPosition(progress.position()).build();
  }

  /** Empty if one fleet more may be begun. */
  public Optional<Refusal> checkFleets() {
    return fleets.size() < limits.fleetsMax()
        ? Optional.empty()
        : Optional.of(Refusals.limit("fleets", limits.fleetsMax()));
  }

  /** Does a command's work in its fleet, which is begun if need be. */
  public Reply inFleet(String given, Function<Fleet, Reply> work) {
    Fleet fleet = fleets.get(given);
    return fleet != null
        ? work.apply(fleet)
        : checkFleets().map(Refusals::reply).orElseGet(() -> work.apply(fleets.add(given)));
  }
}
