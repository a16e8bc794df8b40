package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.Origin;
import io.caxton.v1.Part;
import io.caxton.v1.PartSpan;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunOutcomes;
import io.caxton.v1.Suspend;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutcomesTest extends RunFixture {
  @Test
  void shouldReturnUnseenOutcomesInOrderInsteadOfSuspending() {
    send(sleep("slow", 200).setOrigin(Origin.newBuilder().setTurn(1)));
    send(sleep("fast", 100));
    assertThat(send(step("s", "")).getEffect().getOutcome()).isOne();
    replica.pass(300);
    RunOutcomes outcomes =
        await(keys("slow", "fast").setSeen(1).setSuspend(Suspend.getDefaultInstance()));
    assertThat(outcomes.getSuspended()).isFalse();
    assertThat(outcomes.getEntriesList())
        .extracting(RecordedEffect::getKey)
        .containsExactly("fast", "slow");
    assertThat(outcomes.getThrough()).isEqualTo(3);
    assertThat(entry("slow").getOrigin().getTurn()).isOne();
  }

  @Test
  void shouldConsumeOneSignalPerWaitAndReturnAnUnreadOneToItsPlace() {
    String large = "x".repeat(100_000);
    send(receive("a"));
    send(receive("b"));
    signal("first", large);
    signal("", "second");
    assertThat(await(keys("a", "b")).getEntriesList())
        .singleElement()
        .matches(RecordedEffect::getTruncated);
    send(item("a").setUnread(true));
    assertThat(await(keys("b").setSeen(1)).getLast()).isEqualTo(2);
    assertThat(result("b")).isEqualTo(large);
    assertThat(entry("a").getOutcome()).isZero();
    assertThat(signal("first", large).getDuplicate()).isTrue();
  }

  @Test
  void shouldLetNoWaitInsideAFinishedStepConsumeASignal() {
    send(receive("poll/inside").setOrigin(Origin.newBuilder().setScopeLength("poll/".length())));
    send(receive("poll/in-a-scope"));
    await(keys("poll/inside", "poll/in-a-scope"));
    send(step("poll", ""));
    signal("", "first");
    assertThat(entry("poll/inside").getState()).isEqualTo(EffectState.EFFECT_STATE_WAITING);
    assertThat(result("poll/in-a-scope")).isEqualTo("first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldLetNoJoinInsideAFinishedStepConsumeASignal(boolean all) {
    Origin inside = Origin.newBuilder().setScopeLength("poll/".length()).build();
    send(receive("poll/member").setOrigin(inside));
    send(join("poll/join", all, "poll/member").setOrigin(inside));
    await(keys("poll/join"));
    send(step("poll", ""));
    signal("", "first");
    assertThat(entry("poll/member").getState()).isEqualTo(EffectState.EFFECT_STATE_WAITING);
  }

  @Test
  void shouldWakeForAChildThatIsNotListed() {
    send(child("c", false));
    send(receive("a"));
    suspend(keys("a").setMore(true), Suspend.newBuilder());
    replica.completeOne(agent, grantChild());
    assertThat(resumes()).isTrue();
  }

  @Test
  void shouldReturnManyOutcomesInPages() {
    for (int i = 0; i < 400; i++) {
      signal("", "x".repeat(800));
      send(receive("s" + i).setPoll(true));
    }
    RunOutcomes first = await(keys());
    assertThat(first.getSerializedSize()).isLessThan(260 << 10);
    assertThat(
            first.getEntriesCount() + await(keys().setSeen(first.getThrough())).getEntriesCount())
        .isEqualTo(400);
  }

  @Test
  void shouldReportABlockedItemThatAConcurrentWaitDropped() {
    send(begin("pay", tokens("b", 1)));
    assertThat(await(keys()).getUnblocked()).isTrue();
  }

  @Test
  void shouldKeepTheResultOfAnUnknownEffectWithoutNumberingIt() {
    send(begin("pay"));
    send(
        item("pay")
            .setEnd(
                EndEffect.newBuilder()
                    .setNumber(1)
                    .setState(EffectState.EFFECT_STATE_UNKNOWN)
                    .setFailure("unusable")
                    .setResult(ByteString.copyFromUtf8("kept"))));
    assertThat(result("pay")).isEqualTo("kept");
    assertThat(entry("pay").getOutcome()).isZero();
  }

  @Test
  void shouldReplaceTheOuterTurnWithEachTryOnlyOfACallWithoutATurn() {
    tryTwice("framework", Origin.newBuilder().setSite(7));
    tryTwice("handler", Origin.newBuilder().setTurn(1));
    assertThat(entry("framework").getOrigin())
        .isEqualTo(Origin.newBuilder().setSite(7).setOuterTurn(2).build());
    assertThat(entry("handler").getOrigin().getOuterTurn()).isOne();
  }

  private void tryTwice(String key, Origin.Builder origin) {
    for (int number = 1; number <= 2; number++) {
      send(
          item(key)
              .setBegin(BeginEffect.newBuilder().setNumber(number))
              .setOrigin(origin.setOuterTurn(number)));
      send(
          item(key)
              .setEnd(
                  EndEffect.newBuilder()
                      .setNumber(number)
                      .setState(EffectState.EFFECT_STATE_FAILED)
                      .setFailure("down")));
    }
    assertThat(entry(key).getTries()).isEqualTo(2);
  }

  @Test
  void shouldKeepOutputWithSpansWhenTheLastAttemptWritesNone() {
    send(
        item("")
            .setPart(
                Part.newBuilder()
                    .setSeq(1)
                    .setBody(ByteString.copyFromUtf8("ab"))
                    .addSpans(PartSpan.newBuilder().setBytes(2))));
    replica.apply(TestReplica.release(agent, grant));
    replica.completeOne(agent, replica.grant(agent));
    assertThat(fleet().rows(FleetTable.RUNS).get(replica.task("t").getRunId()).getTextBytes())
        .isEqualTo(2);
  }
}
