package io.caxton.state.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.StateLoader;
import io.caxton.state.StateMachine;
import io.caxton.v1.Command;
import io.caxton.v1.RaiseFeatureLevel;
import io.caxton.v1.Record;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.StateHeader;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);

  private void raise(int level) {
    machine.apply(
        Record.newBuilder()
            .setVersion(1)
            .addCommands(
                Command.newBuilder()
                    .setRaiseFeatureLevel(RaiseFeatureLevel.newBuilder().setLevel(level)))
            .build(),
        (index, result) -> {});
  }

  @Test
  void shouldWriteNothingOfLevelsAtTheFirst() {
    StateHeader header = machine.freeze().header();
    assertThat(machine.featureLevel()).isEqualTo(FeatureLevel.FIRST);
    assertThat(header.getVersion()).isEqualTo(1);
    assertThat(header.getFeatureLevel()).isZero();
  }

  @Test
  void shouldKeepTheLevelInTheStateAndNeverLowerIt() {
    // when
    raise(FeatureLevel.DIGESTS);
    raise(FeatureLevel.FIRST);

    // then builds that know no levels refuse the header
    StateHeader header = machine.freeze().header();
    assertThat(header.getVersion()).isEqualTo(2);
    assertThat(load(header).featureLevel()).isEqualTo(FeatureLevel.DIGESTS);
  }

  @Test
  void shouldStopAtALevelThatThisBuildDoesNotKnow() {
    assertThatThrownBy(() -> raise(FeatureLevel.NEWEST + 1))
        .isInstanceOf(NewerLevelException.class)
        .hasMessageContaining("upgrade this node");
    StateHeader newer =
        StateHeader.newBuilder().setVersion(2).setFeatureLevel(FeatureLevel.NEWEST + 1).build();
    assertThatThrownBy(() -> load(newer)).isInstanceOf(NewerLevelException.class);
  }

  private static StateMachine load(StateHeader header) {
    StateLoader loader = new StateLoader(Limits.BUILT_IN);
    loader.begin(SnapshotManifest.newBuilder().setHeader(header).build());
    loader.finish();
    return loader.machine();
  }
}
