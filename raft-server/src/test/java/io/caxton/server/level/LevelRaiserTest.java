package io.caxton.server.level;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.server.error.RefusedException;
import io.caxton.server.propose.FakeConsensus;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Result;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.RaisedFeatureLevel;
import io.caxton.v1.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LevelRaiserTest {
  private static final long DAY_MILLIS = 86_400_000;

  private final Map<String, OptionalInt> known = new HashMap<>();
  private int level = FeatureLevel.FIRST;
  private int foundedAt = FeatureLevel.FIRST;
  private long nanos = 1;
  private final LevelRaiser raiser =
      new LevelRaiser(
          "n1",
          () -> level,
          () -> FakeConsensus.leader(1, 1),
          member -> known.getOrDefault(member.getNodeId(), OptionalInt.of(FeatureLevel.NEWEST)),
          this::apply,
          new LevelRaiser.Policy(DAY_MILLIS, () -> foundedAt),
          Runnable::run,
          () -> nanos);

  private CompletableFuture<Result> apply(Command command) {
    level = command.getRaiseFeatureLevel().getLevel();
    Reply reply =
        Reply.newBuilder()
            .setRaiseFeatureLevel(RaisedFeatureLevel.newBuilder().setLevel(level))
            .build();
    return CompletableFuture.completedFuture(
        new Result(1, false, reply, List.of(), List.of(), List.of()));
  }

  @Test
  void shouldRaiseWhenAnOperatorSaysSo() {
    assertThat(raiser.raise(0).join()).isEqualTo(FeatureLevel.NEWEST);
    assertThat(level).isEqualTo(FeatureLevel.NEWEST);
  }

  @Test
  void shouldRefuseWhileAMemberDoesNotKnowTheLevelOrDoesNotAnswer() {
    known.put("n2", OptionalInt.of(FeatureLevel.FIRST));
    assertRefused("node n2 supports only feature level 1, not " + FeatureLevel.NEWEST);
    known.put("n2", OptionalInt.empty());
    assertRefused("node n2 does not respond");
    assertThat(level).isEqualTo(FeatureLevel.FIRST);
  }

  private void assertRefused(String message) {
    assertThatThrownBy(() -> raiser.raise(FeatureLevel.NEWEST).join())
        .isInstanceOf(CompletionException.class)
        .cause()
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(e.refusal().getReason()).isEqualTo(ErrorReason.MEMBER_TOO_OLD));
  }

  @Test
  void shouldRiseByItselfADayAfterTheLastNodeWasUpgraded() {
    // given
    known.put("n3", OptionalInt.of(FeatureLevel.FIRST));
    raiser.look(true);
    nanos += 2 * DAY_MILLIS * 1_000_000;
    known.remove("n3");

    // when
    raiser.look(true);
    nanos += (DAY_MILLIS - 1) * 1_000_000;
    raiser.look(true);

    // then
    assertThat(level).isEqualTo(FeatureLevel.FIRST);
    nanos += 1_000_000;
    raiser.look(true);
    assertThat(level).isEqualTo(FeatureLevel.NEWEST);
  }

  @Test
  void shouldNotWaitInAClusterThatWasFoundedForTheLevel() {
    foundedAt = FeatureLevel.NEWEST;
    raiser.look(true);
    assertThat(level).isEqualTo(FeatureLevel.NEWEST);
  }

  @Test
  void shouldRefuseANewNodeThatIsTooOld() {
    level = FeatureLevel.NEWEST;
    known.put("n2", OptionalInt.of(FeatureLevel.FIRST));
    assertThatThrownBy(() -> raiser.requireKnown(FakeConsensus.leader(1, 1).members().get(1)))
        .hasMessage("node n2 supports only feature level 1, not " + FeatureLevel.NEWEST);
  }
}
