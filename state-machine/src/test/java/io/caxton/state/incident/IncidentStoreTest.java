package io.caxton.state.incident;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.replica.Progress;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.IncidentTotal;
import org.junit.jupiter.api.Test;

class IncidentStoreTest {
  private final Progress progress = new Progress();
  private final IncidentStore store = new IncidentStore(progress);

  private static Incident.Builder row(IncidentKind kind, long began) {
    return Incident.newBuilder()
        .setKind(kind)
        .setBeganWallMillis(began)
        .setObjectiveMillis(10)
        .setPhases(IncidentPhases.newBuilder().setDiscoveryMillis(5).setResumptionMillis(6));
  }

  @Test
  void shouldCountARowOnceHoweverOftenItIsTold() {
    store.put(row(IncidentKind.INCIDENT_KIND_NODE_LOST, 1).setOpen(true).build());
    Incident healed = row(IncidentKind.INCIDENT_KIND_HEALED, 1).build();
    store.put(healed);
    store.put(healed);

    assertThat(progress.incidents().getIncidentsList())
        .containsExactly(healed.toBuilder().setId(1).setTookMillis(11).setMissed(true).build());
    assertThat(progress.incidents().getTotalsList())
        .containsExactly(
            IncidentTotal.newBuilder().setKind(healed.getKind()).setEnded(1).setMissed(1).build());
  }

  @Test
  void shouldKeepRareKindsAmongFrequentOnes() {
    Incident rare = store.put(row(IncidentKind.INCIDENT_KIND_RESTARTED, 1).build());
    for (int i = 0; i < 200; i++) {
      store.put(row(IncidentKind.INCIDENT_KIND_AGENTS_LOST, i).build());
    }

    assertThat(progress.incidents().getIncidentsList())
        .hasSize(IncidentStore.KEPT_MAX + 1)
        .startsWith(rare);
    assertThat(progress.incidents().getIncidentsList().getLast().getId()).isEqualTo(201);
  }
}
