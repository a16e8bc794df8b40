package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.feed.FeedRead;
import io.caxton.state.testing.TestReplica;
import io.caxton.v1.Agent;
import io.caxton.v1.Command;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Grant;
import io.caxton.v1.LateResults;
import io.caxton.v1.NewTask;
import io.caxton.v1.RestoreTerms;
import java.util.List;
import org.junit.jupiter.api.Test;

class GenerationsTest {
  private final TestReplica replica = new TestReplica();

  private void restore(TestReplica which, long laterMillis) {
    which.wallMillis += laterMillis;
    Generations.begin(which.machine, which.wallMillis, RestoreTerms.getDefaultInstance());
  }

  @Test
  void shouldEndSessionsEpochsGrantsAndWatches() {
    Agent before = replica.register("a");
    replica.submit(
        NewTask.newBuilder()
            .setId("t")
            .setLateResults(LateResults.LATE_RESULTS_ACCEPT_IF_UNASSIGNED));
    Grant old = replica.grant(before);
    Command.Builder inOldSession = TestReplica.complete(before, old);
    inOldSession.getCompleteTasksBuilder().setCall(TestReplica.call(replica.openSession(), 1, 1));

    restore(replica, 1);
    replica.newSession();

    assertThat(replica.apply(inOldSession.build()).reply().getRefusal().getReason())
        .isEqualTo(ErrorReason.SESSION_EXPIRED);
    assertThat(replica.machine.feed().read(old.getFence() + 1_000_000, 1))
        .isInstanceOf(FeedRead.Compacted.class);
    Agent afterBackup = before.toBuilder().setEpoch(before.getEpoch() + 1).build();
    for (Agent instance : List.of(before, afterBackup)) {
      assertThat(replica.refusal(TestReplica.complete(instance, old)).getReason())
          .isEqualTo(ErrorReason.AGENT_LOST);
    }
    Agent next = replica.register("a");
    assertThat(replica.refusal(TestReplica.complete(afterBackup, old)).getReason())
        .isEqualTo(ErrorReason.STALE_EPOCH);
    assertThat(replica.completeOne(next, old).getRefusal().getReason())
        .isEqualTo(ErrorReason.LEASE_LOST);
    assertThat(replica.task("t").getAttemptsCharged()).isZero();
    assertThat(replica.completeOne(next, replica.grant(next)).hasRefusal()).isFalse();
  }

  @Test
  void shouldGoOnAboveAnEarlierRestoreOfTheSameBackup() {
    TestReplica second = new TestReplica();
    restore(replica, 1_000);
    restore(second, 2_000);
    for (TestReplica one : List.of(replica, second)) {
      one.newSession();
      one.submit("t");
    }

    replica.register("a");
    Agent earlier = replica.register("a");
    Agent later = second.register("a");

    assertThat(later.getEpoch()).isGreaterThan(earlier.getEpoch());
    assertThat(second.grant(later).getFence())
        .isGreaterThan(replica.grant(earlier).getFence())
        .isLessThan(1L << 53);
  }

  @Test
  void shouldGoOnAboveWhatALostMajorityGave() {
    TestReplica majority = new TestReplica();
    replica.submit("t");
    majority.submit("t");
    Agent unknown = majority.register("a");
    Grant old = majority.grant(unknown);

    replica.wallMillis += 1_000;
    replica.machine.apply(Generations.record(replica.wallMillis), (index, result) -> {});
    replica.newSession();
    Agent next = replica.register("a");

    assertThat(replica.grant(next).getFence()).isGreaterThan(old.getFence());
    assertThat(replica.refusal(TestReplica.complete(unknown, old)).getReason())
        .isEqualTo(ErrorReason.STALE_EPOCH);
    assertThat(replica.machine.feed().isBeforeRestore(old.getFence())).isTrue();
  }
}
