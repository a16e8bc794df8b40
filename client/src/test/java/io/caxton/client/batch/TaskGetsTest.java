package io.caxton.client.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.client.ClientTestBase;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The fake nodes are of a release that reads one task a call. */
class TaskGetsTest extends ClientTestBase {
  @Test
  void shouldReadAloneFromAServerThatKnowsNoSharedCall() {
    CaxtonClient client = client();
    IntStream.range(0, 20).forEach(i -> client.tasks().submit(task("t" + i)).join());

    cluster.node(0).pause();
    List<CompletableFuture<Task>> reads = read(client, 21);
    cluster.node(0).resume();

    for (int i = 0; i < 20; i++) {
      assertThat(reads.get(i).join().getId()).isEqualTo("t" + i);
    }
    assertThat(failure(reads.getLast()).reason()).isEqualTo(ErrorReason.NOT_FOUND);
  }

  @Test
  void shouldEndReadsThatWaitWhenTheirTimeIsOver() {
    CaxtonClient client = open(builder().callTimeout(Duration.ofMillis(500)));
    cluster.node(0).pause();

    assertThat(read(client, 3_000))
        .allSatisfy(read -> assertThat(read).failsWithin(Duration.ofSeconds(20)))
        .allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void shouldEndReadsThatWaitWhenTheClientIsClosed() {
    CaxtonClient client = client();
    cluster.node(0).pause();
    List<CompletableFuture<Task>> reads = read(client, 3_000);

    client.close();

    assertThat(reads).allSatisfy(read -> assertThat(failure(read)).isNotNull());
  }

  private static List<CompletableFuture<Task>> read(CaxtonClient client, int count) {
    return IntStream.range(0, count).mapToObj(i -> client.tasks().get("t" + i)).toList();
  }
}
