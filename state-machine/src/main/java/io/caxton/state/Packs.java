package io.caxton.state;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.SegmentView;
import io.caxton.state.table.CompactionPlan;
import io.caxton.state.table.TableLayers;
import io.caxton.v1.SnapshotRun;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Moves the rows of all on-disk tables into files, and from file to file. Needs the state lock. */
final class Packs {
  private final Fleets fleets;
  private final List<SnapshotRun> compacted = new ArrayList<>();

  Packs(Fleets fleets) {
    this.fleets = fleets;
  }

  FrozenPacks freeze() {
    // Writes the rows that fleets derive only when they are frozen.
    fleets.freeze();
    List<SegmentView> segments = new ArrayList<>();
    List<PackPart> parts = new ArrayList<>();
    for (TableLayers<?> table : tables()) {
      table.segments().forEach(segment -> segments.add(segment.freeze()));
      table.beginFlush().ifPresent(parts::add);
    }
    parts.forEach(this::touchFleet);
    return new FrozenPacks(segments, parts, List.copyOf(compacted), fleets.tables().isLegacy());
  }

  void flushed(FrozenPacks packs, List<PackSection> sections) {
    compacted.removeAll(packs.compacted());
    install(packs.parts(), sections);
  }

  List<PackPart> planCompaction(long bytesMax) {
    return CompactionPlan.of(tables(), fleets.tables().isLegacy(), bytesMax);
  }

  List<PackPart> planRewrite(SnapshotRun file, long bytesMax) {
    return CompactionPlan.ofFile(tables(), file, bytesMax);
  }

  /** Counts by file, because a segment whose rows were all deleted is no longer listed. */
  List<SnapshotRun> filesWithDeletedRows() {
    Map<SnapshotRun, Long> live = new LinkedHashMap<>();
    for (TableLayers<?> table : tables()) {
      table
          .segments()
          .forEach(
              segment -> live.merge(segment.freeze().file(), (long) segment.live(), Long::sum));
    }
    return live.keySet().stream().filter(file -> live.get(file) != file.getEntries()).toList();
  }

  void compacted(List<PackPart> parts, List<PackSection> sections) {
    compacted.add(sections.getFirst().file().run());
    install(parts, sections);
  }

  List<SnapshotRun> files() {
    return tables().stream()
        .flatMap(table -> table.segments().stream())
        .map(segment -> segment.section().file().run())
        .distinct()
        .toList();
  }

  private void install(List<PackPart> parts, List<PackSection> sections) {
    for (int i = 0; i < parts.size(); i++) {
      parts.get(i).install().accept(sections.get(i));
      touchFleet(parts.get(i));
    }
  }

  private void touchFleet(PackPart part) {
    Optional.ofNullable(fleets.get(part.fleet())).ifPresent(fleets::touch);
  }

  private List<TableLayers<?>> tables() {
    List<TableLayers<?>> tables = new ArrayList<>();
    for (Fleet fleet : fleets.all()) {
      fleet.diskTables().stream()
          .filter(table -> !table.isEmpty())
          .forEach(table -> tables.add(table.layers()));
    }
    return tables;
  }
}
