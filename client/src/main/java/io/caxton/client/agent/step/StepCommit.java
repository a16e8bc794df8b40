package io.caxton.client.agent.step;

import io.caxton.client.CaxtonException;
import io.caxton.client.Fleet;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.apart.ApartEpoch;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.Lives;
import io.caxton.client.agent.recovery.EventReader;
import io.caxton.client.agent.recovery.LiveState;
import io.caxton.client.agent.recovery.StatefulConfig;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.agent.state.ApplyFailure;
import io.caxton.client.agent.state.Milestone;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CommitResponse;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.NewEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits one step until it is known whether it counts; the caller holds the memory's lock.
 *
 * <p>Every try of the step names the journal's end, the message or the task it ends: at most one of
 * them can be accepted, so that a try whose outcome is unknown may be followed by another one.
 */
final class StepCommit<S> {
  enum End {
    /** It is committed and in the state. */
    COUNTS,
    /** What it handles was over before: the step is not, and need not be. */
    OVER_BEFORE,
    /** The journal had events that the handler had not seen; they are applied now. */
    DECIDE_AGAIN
  }

  /** What the journal says of a try without an answer. */
  private enum Found {
    /** The step's events are in the journal, and in the state now. */
    OURS,
    /** They are not there; if the journal has others in their place, they never will be. */
    NOT_OURS,
    /** The journal could not be read. */
    NOT_KNOWN
  }

  private static final long PAUSE_MILLIS = 50;

  /** Longer, and two agents that fill each other's inboxes would never get to ack anything. */
  private static final long FULL_MILLIS = 5_000;

  private final AgentLife agent;
  private final Fleet fleet;
  private final StatefulConfig<S> config;
  private final LiveState<S> memory;
  private final Optional<ApartEpoch> apart;
  // With its events as a replay gives them, and as it is sent.
  private final CommitRequest step;
  private final CommitRequest slim;
  private final long beganNanos = System.nanoTime();
  private boolean unknown;
  private boolean interrupted;

  StepCommit(
      AgentLife agent,
      Fleet fleet,
      StatefulConfig<S> config,
      LiveState<S> memory,
      CommitRequest.Builder step,
      Optional<ApartEpoch> apart) {
    this.apart = apart;
    this.agent = agent;
    this.fleet = fleet;
    this.config = config;
    this.memory = memory;
    if (step.getEventsCount() > 0) {
      step.setExpectedLastSeq(memory.seq());
    }
    slim = fleet.references().slim(step.build());
    step.getEventsBuilderList()
        .forEach(event -> event.setBody(fleet.references().asRead(event.getBody())));
    this.step = step.build();
  }

  /**
   * @throws CaxtonException if the cluster refuses this step for good
   * @throws AgentOver if the agent is over; whether the step counts, its successor finds out
   */
  End run() {
    try {
      return tried();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private End tried() {
    while (true) {
      if (agent.over()) {
        throw new AgentOver(!unknown);
      }
      if (apart.filter(ApartEpoch::isApart).isPresent()) {
        return keep(apart.get(), unknown);
      }
      try {
        CompletableFuture<CommitResponse> answer = fleet.commits().commit(agent.identity(), slim);
        config.at(Milestone.COMMIT_SENT);
        if (apart.isPresent() && !apart.get().awaits(answer)) {
          return keep(apart.get(), true);
        }
        if (answered(CaxtonException.join(answer))) {
          return End.COUNTS;
        }
        pause();
      } catch (CaxtonException failure) {
        Optional<End> end = failed(failure);
        if (end.isPresent()) {
          return end.get();
        }
        pause();
      }
    }
  }

  /**
   * @param sent a try of it may count, or may still come to
   */
  private End keep(ApartEpoch epoch, boolean sent) {
    try {
      if (epoch.keep(slim, memory.seq())) {
        memory.goApart();
        applyFrom(memory.seq() + 1);
        return End.COUNTS;
      }
    } catch (IllegalStateException full) {
      if (!sent) {
        throw full;
      }
      throw lost(
          "a step's commit got no response, and the step cannot be buffered locally: "
              + full.getMessage(),
          true);
    } catch (IOException e) {
      throw lost("its local journal cannot be written: " + e.getMessage(), true);
    }
    throw lost(
        "the agent must recover to merge the steps that it buffered during a network partition",
        sent);
  }

  /** The next epoch has the step if it counts. */
  private AgentOver lost(String why, boolean mayCount) {
    agent.stop(new StopReason(StopReason.Kind.AGENT_LOST, why));
    return new AgentOver(!mayCount);
  }

  /** False if its events are not in the state yet: the same try again asks again. */
  private boolean answered(CommitResponse response) {
    config.at(Milestone.COMMIT_ANSWERED);
    apart.ifPresent(epoch -> epoch.heard(response.getApplied().getPosition()));
    if (step.getEventsCount() > 0 && response.getFirstSeq() == 0) {
      // Known by its name: it counts by an earlier try, and the journal says where.
      return found(true) != Found.NOT_KNOWN;
    }
    applyFrom(response.getFirstSeq());
    return true;
  }

  private void applyFrom(long firstSeq) {
    List<AgentEvent> events = new ArrayList<>();
    for (NewEvent event : step.getEventsList()) {
      events.add(AgentEvent.of(firstSeq + events.size(), event));
    }
    apply(events);
  }

  /** Empty: try it again. */
  private Optional<End> failed(CaxtonException failure) {
    if (agent.endsWith(failure)) {
      throw new AgentOver();
    }
    if (!failure.definite()) {
      if (!guarded()) {
        throw failure;
      }
      unknown = true;
      return found(false) == Found.OURS ? Optional.of(End.COUNTS) : Optional.empty();
    }
    return switch (failure.reason()) {
      case JOURNAL_CONFLICT -> endIfNotOurs(End.DECIDE_AGAIN);
      case NOT_FOUND, LEASE_LOST, TASK_FINISHED -> over(failure);
      case INBOX_FULL -> {
        if (System.nanoTime() - beganNanos > FULL_MILLIS * 1_000_000) {
          throw failure;
        }
        yield Optional.empty();
      }
      default -> {
        if (!Lives.isForNow(failure.reason())) {
          throw failure;
        }
        yield Optional.empty();
      }
    };
  }

  /** Of a step with a name the cluster itself says whether an earlier try counts. */
  private boolean mayCountUnnamed() {
    return unknown && apart.isEmpty();
  }

  /** Whether a second try cannot be accepted after the first one was. */
  private boolean guarded() {
    return apart.isPresent()
        || step.getEventsCount() + step.getAcksCount() + step.getCompletionsCount() > 0;
  }

  /**
   * Empty if the journal could not be read: a handler that decided now, on a state without its own
   * events, would count its step twice. The same step again is refused again, and asks again.
   */
  private Optional<End> endIfNotOurs(End notOurs) {
    return switch (found(true)) {
      case OURS -> Optional.of(End.COUNTS);
      case NOT_OURS -> Optional.of(notOurs);
      case NOT_KNOWN -> Optional.empty();
    };
  }

  /** Who ended the message or task: this step, by a try without an answer, or something before? */
  private Optional<End> over(CaxtonException failure) {
    if (failure.fieldViolations().isEmpty() && failure.reason() == ErrorReason.NOT_FOUND) {
      agent.forgotten(failure);
      throw new AgentOver();
    }
    boolean handled =
        failure.reason() != ErrorReason.NOT_FOUND
            || failure.fieldViolations().stream()
                .anyMatch(v -> v.field().startsWith("acks") || v.field().startsWith("completions"));
    if (!handled
        || failure.fieldViolations().stream().anyMatch(v -> v.field().equals("task_fence"))) {
      throw failure;
    }
    if (!mayCountUnnamed()) {
      return Optional.of(End.OVER_BEFORE);
    }
    return step.getEventsCount() > 0 ? endIfNotOurs(End.OVER_BEFORE) : Optional.of(End.COUNTS);
  }

  /**
   * Reads on in the journal, applies what is there, and says whether it began with this step.
   *
   * @param refused the cluster has just refused the step, so it knows no newer instance
   */
  private Found found(boolean refused) {
    if (step.getEventsCount() == 0) {
      return Found.NOT_OURS;
    }
    if (!refused && apart.isPresent()) {
      // Its name lets the next try, or the kept step, find out; reading would wait for a leader.
      return Found.NOT_KNOWN;
    }
    List<AgentEvent> more = new ArrayList<>();
    try {
      new EventReader(fleet, agent.id()).read(memory.seq() + 1, 0, more::addAll);
    } catch (UncheckedIOException storeFailed) {
      return Found.NOT_KNOWN;
    } catch (CaxtonException notRead) {
      if (agent.endsWith(notRead)) {
        throw new AgentOver();
      }
      if (refused && notRead.reason() == ErrorReason.EVENTS_TRIMMED) {
        // Gone for good, and this instance is the newest: asking again would never end.
        agent.stop(new StopReason(StopReason.Kind.FAILED, notRead.getMessage()));
        throw new AgentOver();
      }
      return Found.NOT_KNOWN;
    }
    // Else equal events are those of an instance that was apart.
    boolean ours = mayCountUnnamed() && beginsWithStep(more);
    apply(more);
    return ours ? Found.OURS : Found.NOT_OURS;
  }

  /** Only where the step belongs: past its place, equal events are those of another step. */
  private boolean beginsWithStep(List<AgentEvent> more) {
    long place = step.getExpectedLastSeq();
    boolean ours = memory.seq() == place && more.size() >= step.getEventsCount();
    for (int i = 0; ours && i < step.getEventsCount(); i++) {
      ours = more.get(i).equals(AgentEvent.of(place + 1 + i, step.getEvents(i)));
    }
    return ours;
  }

  /** An event that is in the journal and cannot be applied ends the agent: its state is wrong. */
  private void apply(List<AgentEvent> events) {
    try {
      memory.apply(events);
    } catch (ApplyFailure failure) {
      agent.stop(new StopReason(StopReason.Kind.FAILED, failure.getMessage()));
      throw new AgentOver();
    }
    if (!events.isEmpty()) {
      config.at(Milestone.APPLIED);
    }
  }

  /** An interrupt is kept for later: a step on its way is not given up, it may count. */
  private void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException meantForTheHandler) {
      interrupted = true;
    }
  }
}
