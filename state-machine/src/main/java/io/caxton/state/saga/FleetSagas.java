package io.caxton.state.saga;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetPart;

/** Counts one fleet's sagas. */
final class FleetSagas implements FleetPart {
  private static final Key<FleetSagas> KEY = new Key<>(fleet -> new FleetSagas());

  int finished;

  static FleetSagas of(Fleet fleet) {
    return fleet.part(KEY);
  }
}
