package io.caxton.client.durable;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.Queues;
import io.caxton.client.agent.life.AgentLife;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.Queue;
import io.caxton.v1.ReadOptions;

/** Prepares the cluster for a {@link Worker}. */
final class WorkerSetup {
  private static final int TRIES_MAX = 5;

  private WorkerSetup() {}

  /**
   * A step runs before its write, so an older cluster must be detected before any handler starts.
   */
  static void requireSupport(CaxtonClient client) {
    try {
      CaxtonException.join(
          client.runs().get(GetRunRequest.newBuilder().setTaskId("caxton-worker-probe").build()));
    } catch (CaxtonException rejected) {
      if (rejected.reason() == ErrorReason.UNSUPPORTED) {
        throw new IllegalStateException(
            "a Worker needs a cluster at feature level 10. Upgrade all servers, and check the level"
                + " with 'caxton cluster status'",
            rejected);
      }
      if (rejected.reason() != ErrorReason.NOT_FOUND) {
        throw rejected;
      }
    }
  }

  /**
   * Adds the defaults to the queue's settings, unless the queue already has a retention setting.
   */
  static void configure(CaxtonClient client, Queue defaults) {
    for (int tries = 1; ; tries++) {
      Queue queue = current(client, defaults.getName());
      Queue settings = Queues.settings(queue);
      Queue merged = defaults.toBuilder().mergeFrom(settings).build();
      if (queue.getRetentionMillis() != 0
          || queue.getRetentionTasks() != 0
          || merged.equals(settings)) {
        return;
      }
      try {
        CaxtonException.join(client.queues().put(merged, queue.getRevision()));
        return;
      } catch (CaxtonException rejected) {
        if (rejected.reason() != ErrorReason.REVISION_MISMATCH || tries == TRIES_MAX) {
          AgentLife.LOG.log(
              System.Logger.Level.WARNING,
              "could not set the retention of queue "
                  + queue.getName()
                  + ": "
                  + rejected.getMessage());
          return;
        }
      }
    }
  }

  private static Queue current(CaxtonClient client, String name) {
    try {
      return CaxtonException.join(client.queues().get(name, ReadOptions.getDefaultInstance()))
          .getQueue();
    } catch (CaxtonException rejected) {
      if (rejected.reason() != ErrorReason.NOT_FOUND) {
        throw rejected;
      }
      return Queue.newBuilder().setName(name).build();
    }
  }
}
