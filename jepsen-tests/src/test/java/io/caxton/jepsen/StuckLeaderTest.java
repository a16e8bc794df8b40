package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.jepsen.node.NodeShim;
import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader that answers heartbeats and nothing else must not stay one. */
@Tag("consensus")
@Tag("long")
class StuckLeaderTest {
  private static final long UNAVAILABLE_MILLIS_MAX = 5_000;
  private static final int WARM_UP = 200;

  @RegisterExtension final Clusters clusters = new Clusters();

  private long quietMillis;

  @Test
  void shouldWriteAgainWithinSecondsWhenTheDiskOfTheLeaderHangs() {
    // given
    NodeShim shim = Needs.nodeShim(clusters.folder());
    TestCluster cluster = clusters.of(3);
    cluster.nodes().forEach(node -> node.withShim(shim.controlFor(node.id())));
    CaxtonClient client = clusters.closing(cluster.start().client());
    Ask ask = warm(client);
    TestNode old = cluster.awaitLeader();

    // when
    old.shim().slowSync(Duration.ofSeconds(60));

    // then others take over, for good
    submitSoon(ask, "hung");
    for (int i = 0; i < 30; i++) {
      submitSoon(ask, "after-" + i);
      Awaitility.await().pollDelay(Duration.ofMillis(100)).until(() -> true);
    }
    assertThat(cluster.awaitLeader()).isNotSameAs(old);

    // and the stuck one still says how it is, as `caxton cluster status` asks it
    Awaitility.await()
        .until(
            () ->
                CaxtonException.join(client.cluster().status()).stream()
                    .flatMap(status -> status.view().stream())
                    .anyMatch(view -> view.getNodeId().equals(old.id()) && !view.getReady()));

    // and when its disk is back it follows
    old.shim().slowSync(Duration.ZERO);
    cluster.awaitAllReady();
    assertThat(old.isAlive()).isTrue();
  }

  @Test
  void shouldHaltWhenTheThreadThatWritesTheLogDiesOfAnError() {
    // given
    TestCluster cluster = clusters.of(3);
    cluster.nodes().forEach(node -> node.jvmFlags(Debugger.FLAGS));
    CaxtonClient client = clusters.closing(cluster.start().client());
    Ask ask = warm(client);
    TestNode old = cluster.awaitLeader();

    // when
    Debugger.throwErrorOn(old.log(), "SegmentedRaftLogWorker");

    // then
    submitSoon(ask, "died");
    assertThat(old.awaitEnd(Clusters.PATIENCE)).hasValue(70);
    assertThat(old.lastWords(5)).contains("the thread that writes the Raft log has died");
  }

  private Ask warm(CaxtonClient client) {
    Ask ask = new Ask(client);
    for (int i = 0; i < WARM_UP; i++) {
      long millis = submitMillis(ask, "warm-up-" + i);
      quietMillis = i < WARM_UP / 2 ? 0 : Math.max(quietMillis, millis);
    }
    return ask;
  }

  /** On a machine so busy that a plain call takes long, a change of leaders takes longer too. */
  private void submitSoon(Ask ask, String task) {
    assertThat(submitMillis(ask, task))
        .as("a plain call took up to %d ms", quietMillis)
        .isLessThan(UNAVAILABLE_MILLIS_MAX + 4 * quietMillis);
  }

  private static long submitMillis(Ask ask, String task) {
    long before = System.nanoTime();
    ask.submit(task, "work");
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - before);
    if (millis > 1_000) {
      System.out.printf("%s took %d ms%n", task, millis);
    }
    return millis;
  }
}
