package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.ClusterNode;
import io.caxton.client.GrantListener;
import io.caxton.client.GrantStream;
import io.caxton.client.GrantedTasks;
import io.caxton.v1.Capability;
import io.caxton.v1.Grant;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.StreamGrantsResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which agent's stream is granted a task, and when, at a real server. */
@Tag("agents")
@Tag("slow")
class FullAgentTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private final BlockingQueue<Grant> granted = new LinkedBlockingQueue<>();

  @Test
  void shouldBeGivenTheNextTaskWhenItHasAPlaceAgain() throws InterruptedException {
    // given a stream that asks for three at once
    CaxtonClient client = shared.client();
    AgentEpoch agent = register(client);
    GrantedTasks tasks = client.tasks().of(agent);
    OpenGrants open = OpenGrants.newBuilder().setCredit(3).setLeaseMillis(600_000).build();
    try (GrantStream stream = tasks.stream(open, new Collector())) {
      List.of("t1", "t2", "t3").forEach(id -> submit(client, id));

      // then it gets one after the other, and is asked for nothing but their results
      for (String id : List.of("t1", "t2", "t3")) {
        Grant grant = granted.poll(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(grant.getTaskId()).isEqualTo(id);
        assertThat(granted).isEmpty();
        CaxtonException.join(tasks.complete(grant, ByteString.EMPTY));
      }
    }
  }

  @Test
  @Tag("long")
  void shouldGrantToWaitingStreamsByTurnsInTheRecordOfTheSubmit() throws InterruptedException {
    CaxtonClient client = shared.client();
    Ask ask = new Ask(client);
    OpenGrants open = OpenGrants.newBuilder().setCredit(1_000).setLeaseMillis(600_000).build();
    for (String id : List.of("a", "b")) {
      ask.agent(id, Duration.ofMinutes(10)).stream(open, new Collector());
    }
    ClusterNode node = client.cluster().node(client.cluster().leaderAddress().orElseThrow());
    long before = node.get().join().getCommitIndex();

    int toA = 0;
    for (int i = 0; i < 100; i++) {
      ask.submit("t" + i, "");
      Grant grant = granted.poll(Clusters.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      toA += ask.task(grant.getTaskId()).getAgentId().equals("a") ? 1 : 0;
    }

    assertThat(toA).isBetween(25, 75);
    assertThat(node.get().join().getCommitIndex() - before).as("records").isLessThan(175);
  }

  private final class Collector implements GrantListener {
    @Override
    public void onGrants(StreamGrantsResponse grants) {
      granted.addAll(grants.getGrantsList());
    }

    @Override
    public void onEnd(CaxtonException failure) {
      // What does not come any more is missed by the test.
    }
  }

  private static AgentEpoch register(CaxtonClient client) {
    return AgentEpoch.of(
        CaxtonException.join(
            client
                .agents()
                .register(
                    RegisterAgentRequest.newBuilder()
                        .setAgentId("one-at-a-time")
                        .setLeaseMillis(600_000)
                        .addCapabilities(Capability.newBuilder().setName("ocr").setConcurrency(1))
                        .build())));
  }

  private static void submit(CaxtonClient client, String id) {
    CaxtonException.join(
        client.tasks().submit(NewTask.newBuilder().setId(id).setCapability("ocr").build()));
  }
}
