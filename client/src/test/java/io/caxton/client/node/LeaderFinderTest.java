package io.caxton.client.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClientTestBase;
import io.caxton.client.fake.FakeCluster;
import io.caxton.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaderFinderTest extends ClientTestBase {
  @Test
  void shouldFindTheLeaderAmongAllNodes() {
    cluster.lead(2);
    CaxtonClient client = client();

    client.tasks().submit(task("a")).join();

    assertThat(client.cluster().leaderAddress()).contains(cluster.node(2).address());
  }

  @Test
  void shouldFollowTheHintOfANodeThatNoLongerLeads() {
    CaxtonClient client = openManual(builder());
    client.tasks().submit(task("a")).join();
    cluster.lead(1);

    client.tasks().submit(task("b")).join();

    // one refused, one served
    assertThat(cluster.node(0).requests()).isEqualTo(3);
    assertThat(cluster.node(1).requests()).isEqualTo(1);
    assertThat(cluster.node(2).requests()).isZero();
  }

  @Test
  void shouldGoOnWithAnotherClusterAtTheSameAddresses() {
    // given a client that has seen later terms
    CaxtonClient client = client();
    for (int i = 0; i < 5; i++) {
      cluster.lead(i % 3);
      client.tasks().submit(task("a" + i)).join();
    }

    // when the cluster is set up anew
    for (int i = 0; i < 3; i++) {
      cluster.node(i).kill();
    }
    cluster.beginAnew();
    for (int i = 0; i < 3; i++) {
      cluster.node(i).start();
    }

    // then; a change sent into the old connection would rightly end with an unknown outcome
    await()
        .until(
            () ->
                client.cluster().status().join().stream()
                    .allMatch(node -> node.view().isPresent()));
    assertThat(client.tasks().submit(task("b")).join().getCreated()).isTrue();
  }

  @Test
  void shouldRejectTheAddressesOfTwoClusters() {
    try (FakeCluster other = new FakeCluster(1)) {
      CaxtonClient client = openManual(builder().addresses(other.addresses()));

      assertThat(failure(client.cluster().status())).hasMessageContaining("different clusters");
      assertThat(failure(client.tasks().submit(task("a"))).reason())
          .isEqualTo(ErrorReason.INVALID_ARGUMENT);
      assertThat(cluster.node(0).requests() + other.node(0).requests()).isZero();
    }
  }

  @Test
  void shouldNotFailOverToAnotherCluster() {
    try (FakeCluster other = new FakeCluster(1)) {
      other.node(0).pause();
      CaxtonClient client = open(builder().addresses(other.addresses()));
      client.tasks().submit(task("a")).join();

      other.node(0).resume();
      cluster.leadNobody();
      var submitted = client.tasks().submit(task("b"));
      await().during(Duration.ofMillis(500)).until(() -> !submitted.isDone());
      cluster.lead(1);

      assertThat(submitted.join().getCreated()).isTrue();
      assertThat(other.node(0).requests()).isZero();
    }
  }

  @Test
  void shouldAskUnlistedMembersBeforeFollowingAnotherCluster() {
    CaxtonClient client = open(CaxtonClient.builder().addresses(cluster.node(0).address()));
    client.tasks().submit(task("a")).join();

    cluster.leadNobody();
    cluster.makeForeign(0);
    var submitted = client.tasks().submit(task("b"));

    await().until(() -> client.cluster().status().join().size() == 3);
    cluster.lead(1);
    assertThat(submitted.join().getCreated()).isTrue();
  }

  @Test
  void shouldFollowDiscoveryToARestoredCluster() {
    try (FakeCluster restored = new FakeCluster(1)) {
      CaxtonClient client = open(builder().discovery(() -> List.of(restored.addresses())));
      client.tasks().submit(task("a")).join();

      for (int i = 0; i < 3; i++) {
        cluster.node(i).kill();
      }

      String address = restored.node(0).address();
      await().until(() -> client.cluster().leaderAddress().orElse("").equals(address));
    }
  }

  @Test
  void shouldAskAroundWithoutAHint() {
    CaxtonClient client = client();
    client.tasks().submit(task("a")).join();
    cluster.node(0).withoutHints();
    cluster.lead(2);

    client.tasks().submit(task("b")).join();

    assertThat(client.cluster().leaderAddress()).contains(cluster.node(2).address());
  }

  @Test
  void shouldLearnOfANodeThatWasNotConfigured() {
    CaxtonClient client = open(CaxtonClient.builder().addresses(cluster.node(0).address()));
    cluster.lead(2);

    client.tasks().submit(task("a")).join();

    assertThat(client.cluster().leaderAddress()).contains(cluster.node(2).address());
  }

  @Test
  void shouldFindANewLeaderWithinOnePollOfItsElection() {
    Duration poll = Duration.ofMillis(20);
    cluster.leadNobody();
    var call = openManual(builder()).tasks().submit(task("a"));
    for (int round = 0; round < 10; round++) {
      timer.awaitScheduled(3);
      timer.advance(poll);
    }
    timer.awaitScheduled(3);
    assertThat(call).isNotDone();

    cluster.lead(1);
    timer.advance(poll);

    assertThat(call).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  @Tag("long")
  void shouldAddLittleToAnElectionWhenTheLeaderDies() {
    CaxtonClient client = client();
    client.tasks().submit(task("a")).join();
    long bestMillis = Long.MAX_VALUE;
    for (int round = 0; round < 20 && bestMillis >= 50; round++) {
      // given a leader that dies, and no other for a while
      int next = (round + 1) % 2;
      cluster.leadNobody();
      cluster.node(round % 2).kill();
      var call = client.tasks().submit(task("t" + round));
      await().pollDelay(Duration.ofMillis(200)).until(() -> !call.isDone());

      // when another one leads
      long elected = System.nanoTime();
      cluster.lead(next);
      call.join();

      bestMillis = Math.min(bestMillis, (System.nanoTime() - elected) / 1_000_000);
      cluster.node(round % 2).start();
    }
    // then the first success follows within a poll or two; the best round, as machines have hiccups
    assertThat(bestMillis).isLessThan(50);
  }

  @Test
  void shouldNotWaitForALeaderThatHangs() {
    CaxtonClient client = connectManual(builder());

    // given calls that a paused leader will never answer, and a new leader
    cluster.node(0).pause();
    var call = client.tasks().submit(task("b"));
    cluster.lead(1);

    // then only the silence can end the try, because its deadline never expires
    timer.advanceUntilDone(call);
    assertThat(cluster.state().executions()).isEqualTo(2);
  }

  @Test
  void shouldStayWithASlowLeader() {
    CaxtonClient client = open(builder().tryTimeout(Duration.ofMillis(100)));
    client.tasks().submit(task("a")).join();
    cluster.node(0).pause();
    var call = client.tasks().submit(task("b"));
    int requests = cluster.node(0).requests();
    await().until(() -> cluster.node(0).requests() >= requests + 2);
    assertThat(call).isNotDone();

    cluster.node(0).resume();

    call.join();
    assertThat(client.cluster().leaderAddress()).contains(cluster.node(0).address());
    assertThat(cluster.state().executions()).isEqualTo(2);
  }

  @Test
  void shouldSayOfEachNodeWhatItSaysItself() {
    CaxtonClient client = client();
    client.tasks().submit(task("a")).join();
    cluster.node(2).kill();

    var statuses = client.cluster().status().join();

    assertThat(statuses).hasSize(3);
    assertThat(statuses.stream().filter(status -> status.view().isPresent())).hasSize(2);
    assertThat(
            statuses.stream()
                .flatMap(status -> status.failure().stream())
                .map(CaxtonException::reason))
        .containsExactly(ErrorReason.ERROR_REASON_UNSPECIFIED);
  }
}
