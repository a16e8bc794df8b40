package io.caxton.client.agent.apart;

import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.Watch;
import io.caxton.client.WatchListener;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.Lives;
import io.caxton.client.value.Decision;
import io.caxton.v1.Change;
import io.caxton.v1.Conflict;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ListConflictsRequest;
import io.caxton.v1.ListConflictsResponse;
import io.caxton.v1.Noun;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.WatchRequest;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * For one epoch: brings the open conflicts with a prefix before a handler, those of before and new
 * ones.
 */
public final class ConflictDesk {
  private static final long RETRY_MILLIS = 1_000;

  /** The agent's handler, with its state. */
  @FunctionalInterface
  public interface Judge {
    Optional<Decision> decide(Conflict conflict) throws Exception;
  }

  private final AgentLife agent;
  private final Fleet fleet;
  private final String prefix;
  private final Judge judge;

  /** One without an id says that the watch has ended. */
  private final BlockingQueue<Conflict> told = new LinkedBlockingQueue<>();

  public ConflictDesk(AgentLife agent, Fleet fleet, String prefix, Judge judge) {
    this.agent = agent;
    this.fleet = fleet;
    this.prefix = prefix;
    this.judge = judge;
  }

  public void start() {
    Thread.ofVirtual().name("caxton-conflicts-" + agent.id()).start(this::run);
  }

  private void run() {
    try {
      while (!agent.over()) {
        try {
          follow(listAll());
        } catch (CaxtonException notNow) {
          AgentLife.LOG.log(
              notNow.definite() && !Lives.isForNow(notNow.reason()) ? Level.WARNING : Level.DEBUG,
              "agent " + agent.id() + " cannot check for merge conflicts: " + notNow.getMessage());
        }
        Thread.sleep(RETRY_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Gives the position of the list. */
  private long listAll() {
    told.clear();
    ListConflictsRequest.Builder request = ListConflictsRequest.newBuilder().setIdPrefix(prefix);
    while (true) {
      ListConflictsResponse page = CaxtonException.join(fleet.conflicts().list(request.build()));
      page.getConflictsList().forEach(told::add);
      if (page.getNextPageToken().isEmpty()) {
        return page.getInfo().getPosition();
      }
      request.getPageBuilder().setToken(page.getNextPageToken());
    }
  }

  private void follow(long position) throws InterruptedException {
    Watch watch =
        fleet.watch(
            WatchRequest.newBuilder()
                .setFromPosition(position)
                .addNouns(Noun.NOUN_CONFLICT)
                .setIdPrefix(prefix)
                .build(),
            new Listener());
    try (watch) {
      while (!agent.over()) {
        Conflict next = told.poll(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        if (next != null && next.getId().isEmpty()) {
          return;
        }
        if (next != null && next.getOpen()) {
          settle(next);
        }
      }
    }
  }

  private void settle(Conflict listed) {
    try {
      Conflict conflict =
          CaxtonException.join(
                  fleet.conflicts().get(listed.getId(), ReadOptions.getDefaultInstance()))
              .getConflict();
      if (conflict.getOpen()) {
        decide(conflict)
            .ifPresent(
                decision ->
                    CaxtonException.join(
                        fleet.conflicts().resolve(conflict, decision, "agent " + agent.id())));
      }
    } catch (CaxtonException refusal) {
      if (!refusal.definite() || Lives.isForNow(refusal.reason())) {
        throw refusal;
      }
      if (refusal.reason() != ErrorReason.REVISION_MISMATCH) {
        leave(listed, refusal);
      }
    }
  }

  private Optional<Decision> decide(Conflict conflict) {
    try {
      return Objects.requireNonNullElse(judge.decide(conflict), Optional.empty());
    } catch (Exception | Error failed) {
      leave(conflict, failed);
      return Optional.empty();
    }
  }

  private void leave(Conflict conflict, Throwable why) {
    AgentLife.LOG.log(
        Level.WARNING,
        "agent "
            + agent.id()
            + " could not resolve conflict "
            + conflict.getId()
            + ", which stays open for an operator",
        why);
  }

  private final class Listener implements WatchListener {
    @Override
    public void onChanges(List<Change> changes, long position) {
      changes.forEach(change -> told.add(change.getConflict()));
    }

    @Override
    public void onEnd(CaxtonException failure) {
      told.add(Conflict.getDefaultInstance());
    }
  }
}
