package io.caxton.state.schedule;

import io.caxton.state.access.AccessView;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.replica.Progress;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.Refusal;
import io.caxton.v1.Schedule;
import java.util.Optional;

/** Keeps a worker from changing the schedules of other identities. */
final class ScheduleOwners {
  private ScheduleOwners() {}

  /** {@code schedule} is null if it is new. */
  static Optional<Refusal> check(Replica replica, String fleet, Schedule schedule) {
    Progress now = replica.progress();
    if (schedule == null
        || !now.hasSafeguards()
        || !now.accessEnabled()
        || now.caller().equals(schedule.getOwner())) {
      return Optional.empty();
    }
    Identity caller = replica.fleets().get(Fleets.CLUSTER).row(FleetTable.IDENTITIES, now.caller());
    boolean admin =
        caller != null
            && caller.getRolesList().stream()
                .anyMatch(
                    role ->
                        role.getRole() == FleetRole.FLEET_ROLE_ADMIN
                            && (role.getFleet().equals(AccessView.ALL_FLEETS)
                                || Fleets.nameOf(role.getFleet()).equals(Fleets.nameOf(fleet))));
    return admin
        ? Optional.empty()
        : Optional.of(
            Refusals.of(
                ErrorReason.PERMISSION_DENIED,
                "another identity created the schedule '"
                    + schedule.getId()
                    + "', so changing it needs the admin role"));
  }
}
