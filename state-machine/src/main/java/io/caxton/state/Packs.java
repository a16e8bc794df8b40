package io.caxton.state;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.order.TaskOrder;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.replica.Replica;
import java.util.List;

/** How packed tasks come from memory into files. */
final class Packs {
  private Packs() {}

  static FrozenPacks freeze(Replica replica) {
    if (!replica.progress().hasPacks()) {
      return FrozenPacks.none();
    }
    FrozenPacks packs = new FrozenPacks(FleetTable.TASKS.name(), TaskOrder::new);
    replica.fleets().all().forEach(fleet -> fleet.tasks().countInFiles(packs));
    for (Fleet fleet : replica.fleets().all()) {
      fleet.tasks().freezePacked(fleet.name(), packs);
    }
    return packs;
  }

  /**
   * @param sections of the file, one for each part
   */
  static void inFiles(TaskStore tasks, FrozenPacks packs, List<PackSection> sections) {
    List<PackPart> parts = packs.parts();
    for (int i = 0; i < parts.size(); i++) {
      tasks.packed(parts.get(i), sections.get(i));
    }
  }
}
