package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.caxton.jepsen.node.TestCluster;
import io.caxton.jepsen.node.TestNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who calls a follower over HTTP sees nothing of an election. */
@Tag("api")
@Tag("long")
class HttpFailoverTest {
  private static final String TASK = "{\"tasks\": [{\"queue\": \"posted\"}]}";
  private static final int CALLERS = 8;

  @RegisterExtension final Clusters clusters = new Clusters();

  private final AtomicInteger sent = new AtomicInteger();
  private final List<String> refusals = new CopyOnWriteArrayList<>();
  private volatile boolean calling = true;

  @Test
  void shouldTakeEachChangeOnceWhileItsLeaderDiesComesBackAndFreezes() {
    TestCluster cluster = clusters.of(3).start();
    HttpClient http = HttpClient.newHttpClient();
    clusters.closing(http::shutdownNow);
    clusters.closing(() -> calling = false);
    TestNode first = cluster.awaitLeader();
    TestNode home = cluster.anyFollower();
    List<CompletableFuture<Void>> callers =
        Stream.generate(() -> keepSubmitting(http, home)).limit(CALLERS).toList();

    awaitMore();
    first.kill();
    awaitMore();
    first.start();
    cluster.awaitAllReady();
    cluster.transferLeadershipTo(first);
    awaitMore();
    first.pause();
    awaitMore();
    first.resume();
    calling = false;
    callers.forEach(CompletableFuture::join);

    assertThat(refusals).isEmpty();
    Ask ask = new Ask(clusters.closing(cluster.client()));
    assertThat(ask.queue("posted").getPendingTasks()).isEqualTo(sent.get());
  }

  private void awaitMore() {
    int before = sent.get();
    await("more answers").until(() -> sent.get() > before + 4 * CALLERS);
  }

  private CompletableFuture<Void> keepSubmitting(HttpClient http, TestNode node) {
    URI submit = URI.create("http://" + node.addresses().admin() + "/v1/tasks/submit");
    return CompletableFuture.runAsync(
        () -> {
          while (calling) {
            HttpRequest request =
                HttpRequest.newBuilder(submit)
                    .timeout(Clusters.PATIENCE)
                    .header("Idempotency-Key", "change " + sent.incrementAndGet())
                    .POST(HttpRequest.BodyPublishers.ofString(TASK))
                    .build();
            HttpResponse<String> answer =
                http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
            if (answer.statusCode() != 200) {
              refusals.add(answer.body());
            }
          }
        },
        Thread::startVirtualThread);
  }
}
