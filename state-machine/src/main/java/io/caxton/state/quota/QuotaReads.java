package io.caxton.state.quota;

import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.view.State;
import io.caxton.v1.FleetUsage;
import io.caxton.v1.Queue;
import io.caxton.v1.Quota;

/** Reports what a fleet uses. */
public final class QuotaReads {
  private QuotaReads() {}

  public static FleetUsage usage(State state, String given) {
    String name = Fleets.nameOf(given);
    FleetView fleet = state.fleet(name);
    return FleetUsage.newBuilder()
        .setFleet(name)
        .setStoredBytes(fleet.storedBytes())
        .setWaitingTasks(
            state.queues(name).values().stream().mapToLong(Queue::getPendingTasks).sum())
        .setQuota(fleet.rows(FleetTable.QUOTAS).getOrDefault(name, Quota.getDefaultInstance()))
        .build();
  }
}
