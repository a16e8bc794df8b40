package io.caxton.client.agent.step;

import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonException;
import io.caxton.client.agent.EffectFailed;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.RetryAfter;
import io.caxton.client.agent.Suspended;
import io.caxton.client.agent.effect.RetryRequests;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.client.agent.life.TaskReport;
import io.caxton.client.agent.state.RunMessageHandler;
import io.caxton.client.trace.CurrentTrace;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Message;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Handles the inbox's messages, one after the other, on a thread of its own. */
final class MessageWorker<S> implements Runnable {
  private static final long DELAY_MILLIS = 100;
  private static final long DELAY_MAX_MILLIS = 60_000;
  private static final Duration REQUESTED_DELAY_MAX = Duration.ofHours(1);
  private static final long LOOK_MILLIS = 20;
  private static final long SLOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final AgentLife agent;
  private final Inbox inbox;
  private final AgentMessages messages;
  private final Steps<S> steps;
  private final RunMessageHandler<S> handler;
  private final Thread thread;

  private final int triesMax;
  private final boolean beyondLease;

  // Guarded by this.
  private boolean handling;
  private long begunNanos;
  private long slowNanos;
  private volatile String handled = "";

  /** The handler was told to stop: what it throws then is no fault of the message. */
  private volatile boolean told;

  private volatile boolean closing;

  MessageWorker(
      AgentLife agent,
      Inbox inbox,
      AgentMessages messages,
      Steps<S> steps,
      RunMessageHandler<S> handler,
      int triesMax,
      boolean beyondLease) {
    this.agent = agent;
    this.inbox = inbox;
    this.messages = messages;
    this.steps = steps;
    this.handler = handler;
    this.triesMax = triesMax;
    this.beyondLease = beyondLease;
    thread = Thread.ofVirtual().name("caxton-messages-" + agent.id()).unstarted(this);
  }

  void start() {
    inbox.open();
    thread.start();
  }

  /** Waits so long for the message that is being handled, and then interrupts its handler. */
  void close(Duration grace) {
    closing = true;
    inbox.close();
    synchronized (this) {
      if (!handling) {
        thread.interrupt();
      }
    }
    if (!ended(grace)) {
      told = true;
      thread.interrupt();
    }
  }

  /** The epoch is over: nothing is waited for, since nothing it does counts. */
  void abandon() {
    close(Duration.ZERO);
  }

  boolean isHandledBy(Thread other) {
    return thread == other;
  }

  private boolean ended(Duration atMost) {
    if (thread.getState() == Thread.State.NEW) {
      return true;
    }
    try {
      return thread.join(atMost);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The agent's lease is in doubt: a handler has to stop, as a task's has. */
  synchronized void inDoubt() {
    if (handling) {
      told = true;
      thread.interrupt();
    }
  }

  @Override
  public void run() {
    try {
      while (!closing && !agent.over()) {
        Message message = inbox.next();
        awaitLease();
        work(message);
      }
    } catch (InterruptedException | AgentOver ended) {
      // What is held comes again, to this agent's next instance.
    } finally {
      inbox.giveBackRest();
    }
  }

  private void awaitLease() throws InterruptedException {
    while (!beyondLease && agent.lease().over(agent.nanoTime()) && !agent.over()) {
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** A handler that does not return holds up all that comes after it, and says nothing itself. */
  synchronized void lookAtHandler() {
    long tookNanos = System.nanoTime() - begunNanos;
    if (handling && tookNanos > slowNanos) {
      slowNanos *= 2;
      agent.warn(
          "agent "
              + agent.id()
              + " has been handling one message for "
              + TimeUnit.NANOSECONDS.toSeconds(tookNanos)
              + " s, which blocks its other messages: "
              + handled);
    }
  }

  private void work(Message message) throws InterruptedException {
    try (CurrentTrace.Scope trace =
        CurrentTrace.OF_PROGRAM.enter(message.getTraceparent(), message.getTracestate())) {
      handling(true);
      handled = named(message);
      steps.message(handler, message, () -> told);
      inbox.done(AgentMessages.id(message));
    } catch (AgentOver over) {
      throw over;
    } catch (Suspended waits) {
      inbox.giveBack(message, Duration.ZERO, Inbox.Failed.NOT);
    } catch (StepRefused | EffectFailed again) {
      failed(message, again, 1);
    } catch (FinalFailure last) {
      if (!told && refuse(message, last)) {
        inbox.done(AgentMessages.id(message));
      } else {
        inbox.giveBack(message, delay(message), Inbox.Failed.NOT);
      }
    } catch (Exception | Error failed) {
      // Also an error: a worker that ended would leave an agent that lives and takes nothing.
      failed(message, failed, triesMax);
    } finally {
      handling(false);
    }
    if (closing) {
      throw new InterruptedException("closing");
    }
  }

  private void failed(Message message, Throwable failure, int max) {
    if (told) {
      inbox.giveBack(message, delay(message), Inbox.Failed.NOT);
      return;
    }
    Optional<RetryAfter> retry = RetryRequests.in(failure);
    Duration delay = retry.map(asked -> limited(asked.delay(), message)).orElse(delay(message));
    if (retry.isPresent() && !retry.get().charged()) {
      RetryRequests.unreadable(failure)
          .ifPresent(problem -> AgentLife.LOG.log(Level.WARNING, named(message) + ": " + problem));
      inbox.giveBack(message, delay, Inbox.Failed.NOT);
      return;
    }
    AgentLife.LOG.log(
        Level.WARNING, "agent " + agent.id() + " failed to handle " + named(message), failure);
    inbox.giveBack(message, delay, new Inbox.Failed(TaskReport.message(failure), max));
  }

  private static Duration limited(Duration delay, Message message) {
    if (delay.compareTo(REQUESTED_DELAY_MAX) <= 0) {
      return delay;
    }
    AgentLife.LOG.log(
        Level.WARNING,
        named(message) + " is retried after one hour, which is the limit, instead of " + delay);
    return REQUESTED_DELAY_MAX;
  }

  private static String named(Message message) {
    return "message " + message.getSeq() + " of conversation " + message.getConversationId();
  }

  /** What interrupted the handler is not meant for what comes after it. */
  private synchronized void handling(boolean now) {
    handling = now;
    if (now) {
      told = false;
      begunNanos = System.nanoTime();
      slowNanos = SLOW_NANOS;
    } else {
      Thread.interrupted();
    }
  }

  /** False if that could not be said now: the sender must not wait for ever for what is acked. */
  private boolean refuse(Message message, FinalFailure last) {
    Thread.interrupted();
    try {
      steps.refuse(message, TaskReport.message(last));
      return true;
    } catch (AgentOver over) {
      throw over;
    } catch (Exception notSent) {
      if (!nobodyWaits(notSent)) {
        return false;
      }
      messages.ack(AgentMessages.id(message));
      return true;
    }
  }

  /** The conversation is closed, or forgotten, and all its obligations with it. */
  private static boolean nobodyWaits(Exception notSent) {
    return notSent instanceof CaxtonException refusal
        && (refusal.reason() == ErrorReason.CONVERSATION_CLOSED
            || refusal.reason() == ErrorReason.NOT_FOUND);
  }

  /** Later each time. */
  private static Duration delay(Message message) {
    int doublings = Math.clamp(message.getDeliveryCount() - 1, 0, 10);
    return Duration.ofMillis(Math.min(DELAY_MILLIS << doublings, DELAY_MAX_MILLIS));
  }
}
