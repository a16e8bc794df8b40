package io.caxton.server.verify;

import io.caxton.server.consensus.Consensus;
import io.caxton.server.consensus.LogPosition;
import io.caxton.server.engine.Engine;
import io.caxton.v1.NodeRole;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node whose state is wrong serves nothing and applies nothing until it has a snapshot of another
 * node. Its log and its votes are right, so it stays a member.
 */
public final class StateRebuild {
  private static final Logger LOG = LoggerFactory.getLogger(StateRebuild.class);
  private static final long RETRY_MILLIS = 250;

  /** Brings a snapshot of another node. */
  @FunctionalInterface
  public interface Source {
    /** Durable here when it returns, and not older than this. May take as long as it takes. */
    void bring(LogPosition atLeast) throws IOException;
  }

  private final Engine engine;
  private final Consensus consensus;
  private final Source source;
  private final Runnable sendAway;
  private final Executor blocking;
  private final AtomicLong count = new AtomicLong();
  private volatile boolean closed;

  /**
   * @param sendAway ends the streams that this node pushes to
   * @param blocking may wait for the other nodes
   */
  public StateRebuild(
      Engine engine, Consensus consensus, Source source, Runnable sendAway, Executor blocking) {
    this.engine = engine;
    this.consensus = consensus;
    this.source = source;
    this.sendAway = sendAway;
    this.blocking = blocking;
  }

  /** Returns at once; no-op while one is under way. */
  public void begin(String cause) {
    if (engine.doubt()) {
      count.incrementAndGet();
      LOG.error(
          "this node's state cannot be trusted: it rejects requests until it has copied"
              + " the state from another node. Cause: {}",
          cause);
      blocking.execute(this::rebuild);
    }
  }

  /** How often this node's state was wrong since its start. */
  public long count() {
    return count.get();
  }

  private void rebuild() {
    sendAway.run();
    while (!closed) {
      try {
        if (consensus.status().role() == NodeRole.NODE_ROLE_LEADER) {
          consensus.stepDown();
        }
        source.bring(engine.awaitStill());
        if (engine.replace()) {
          LOG.warn(
              "this node has replaced its state with a copy from another node and is "
                  + "serving requests again");
          return;
        }
      } catch (IOException | RuntimeException e) {
        LOG.warn("could not copy the state from another node yet, will retry: {}", e.toString());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      pause();
    }
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public void close() {
    closed = true;
  }
}
