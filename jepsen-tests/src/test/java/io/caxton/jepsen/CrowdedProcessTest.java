package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.state.Milestone;
import io.caxton.client.agent.state.Step;
import io.caxton.v1.NewTask;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Agents in a process that has little time for each. */
@Tag("agents")
@Tag("long")
class CrowdedProcessTest {
  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void shouldLoseNoneOfAThousandAgentsThatAllHoldATask() {
    CaxtonClient client = clusters.closing(clusters.of(1).start().client());
    CountDownLatch allAtWork = new CountDownLatch(1_000);
    List<Agent> agents =
        IntStream.range(0, 1_000)
            .mapToObj(
                i ->
                    Agent.builder(client)
                        .id("a" + i)
                        .concurrency(1)
                        .handler(
                            task -> {
                              allAtWork.countDown();
                              allAtWork.await();
                              return ByteString.EMPTY;
                            })
                        .start())
            .toList();

    client.tasks().submitAll(Collections.nCopies(1_000, NewTask.getDefaultInstance())).join();

    Awaitility.await().until(() -> new Ask(client).queue("default").getCompletedTotal() == 1_000);
    assertThat(agents).extracting(Agent::epoch).containsOnly(1L);
  }

  @Test
  void shouldComeBackThoughItIsLostAgainOnItsWayBack() {
    CaxtonClient client = clusters.closing(clusters.of(1).start().client());
    AtomicInteger replays = new AtomicInteger();
    StatefulAgent<String> agent =
        clusters.closing(
            TextAgent.builder(client, TextAgent.WHOLE)
                .onMilestone(
                    reached -> {
                      if (reached == Milestone.REPLAYED && replays.incrementAndGet() == 2) {
                        client.agents().deregister(new AgentEpoch(TextAgent.ID, 2)).join();
                      }
                    })
                .start());
    agent.step(text -> new Step().event("kept"));

    client.agents().deregister(agent.epoch()).join();

    Awaitility.await()
        .failFast(() -> agent.stopped().isDone())
        .until(() -> agent.epoch().epoch() == 3);
    assertThat(agent.<String>read(text -> text)).isEqualTo("kept ");
  }
}
