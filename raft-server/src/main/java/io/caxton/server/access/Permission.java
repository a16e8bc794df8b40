package io.caxton.server.access;

import io.caxton.state.access.AccessView;
import io.caxton.state.check.Checks;
import io.caxton.state.fleet.Fleets;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.RoleBinding;

/** What a call requires of its caller. */
public enum Permission {
  PUBLIC(""),
  NODE("a node's certificate"),
  AUTHENTICATED("an identity"),
  VIEW("the viewer role"),
  SUBMIT("the submitter role"),
  WORK("the worker role"),
  APPROVE("the approver role"),
  ADMINISTER("the admin role"),
  VIEW_OR_OPERATE("a cluster operator or the viewer role"),
  ADMINISTER_OR_OPERATE("a cluster operator or the admin role"),
  OPERATE("a cluster operator");

  private final String needs;

  Permission(String needs) {
    this.needs = needs;
  }

  boolean isPerFleet() {
    return isGivenBy(FleetRole.FLEET_ROLE_ADMIN);
  }

  String describe(String fleet) {
    return isPerFleet() ? needs + " in fleet " + Checks.shown(Fleets.nameOf(fleet)) : needs;
  }

  boolean isHeldBy(Identity identity, String fleet) {
    if (this == AUTHENTICATED
        || (identity.getOperator()
            && (this == OPERATE || this == VIEW_OR_OPERATE || this == ADMINISTER_OR_OPERATE))) {
      return true;
    }
    String name = Fleets.nameOf(fleet);
    for (RoleBinding binding : identity.getRolesList()) {
      String bound = Fleets.nameOf(binding.getFleet());
      if ((bound.equals(name) || bound.equals(AccessView.ALL_FLEETS))
          && isGivenBy(binding.getRole())) {
        return true;
      }
    }
    return false;
  }

  private boolean isGivenBy(FleetRole role) {
    boolean reads = this == VIEW || this == VIEW_OR_OPERATE;
    return switch (role) {
      case FLEET_ROLE_VIEWER -> reads;
      case FLEET_ROLE_SUBMITTER -> reads || this == SUBMIT;
      case FLEET_ROLE_WORKER -> reads || this == SUBMIT || this == WORK;
      case FLEET_ROLE_APPROVER -> reads || this == APPROVE;
      case FLEET_ROLE_ADMIN ->
          reads
              || this == SUBMIT
              || this == WORK
              || this == APPROVE
              || this == ADMINISTER
              || this == ADMINISTER_OR_OPERATE;
      case FLEET_ROLE_UNSPECIFIED, UNRECOGNIZED -> false;
    };
  }
}
