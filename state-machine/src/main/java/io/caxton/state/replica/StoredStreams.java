package io.caxton.state.replica;

import io.caxton.state.body.StreamIndex;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.index.StreamKeys;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Finds live body streams through the {@link StreamKeys} of frozen fleets. */
record StoredStreams(Collection<FleetView> fleets) implements StreamIndex {
  private static final List<FleetTable<?>> TABLES =
      List.of(FleetTable.CONVERSATIONS, FleetTable.RUNS);

  @Override
  public Stream<Entry> between(long fromId, long toId) {
    byte[] prefix = StreamKeys.all().build();
    byte[] from = StreamKeys.all().number(fromId).build();
    byte[] to = StreamKeys.all().number(toId).build();
    return fleets.stream()
        .flatMap(
            fleet ->
                TABLES.stream().flatMap(table -> fleet.table(table).keys(prefix, from, to, false)))
        .map(StreamKeys::parse);
  }
}
