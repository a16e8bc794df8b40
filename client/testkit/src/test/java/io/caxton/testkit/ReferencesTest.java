package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.agent.StatefulAgentBuilder;
import io.caxton.client.agent.state.CheckpointPolicy;
import io.caxton.client.agent.state.Step;
import io.caxton.client.langchain4j.StepMemory;
import io.caxton.client.store.ObjectStore;
import io.caxton.client.store.Pruning;
import io.caxton.client.store.References;
import io.caxton.v1.Page;
import io.caxton.v1.Reference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReferencesTest extends RunTestBase {
  private static final String LARGE = "x".repeat(3 << 20);

  private static final String LOOK_ALIKE = "caxton-ref:" + "a".repeat(64) + ":7:text/plain";

  @TempDir private Path folder;

  private CaxtonClient withStore() {
    return closing(caxton.newClient().store(ObjectStore.folder(folder), 1_000).build());
  }

  private Pruning prune() throws IOException {
    ObjectStore store = ObjectStore.folder(folder);
    Pruning plan =
        Pruning.plan(
            store,
            client
                .cluster()
                .references(Page.getDefaultInstance())
                .join()
                .getReferencesList()
                .stream()
                .map(Reference::getSha256)
                .collect(Collectors.toSet()),
            Instant.MAX);
    plan.run(store);
    return plan;
  }

  @Test
  void shouldCarryLargeThingsAndRemoveOnlyWhatNobodyHolds() throws IOException {
    CaxtonClient large = withStore();
    StatefulAgentBuilder<SortedMap<String, String>> builder =
        StatefulAgent.builder(large, StepMemory.CHATS)
            .id("a")
            .checkpoints(CheckpointPolicy.onDemand())
            .checkpointOnClose(false)
            .onTask(
                (state, task) ->
                    new Step()
                        .result(
                            task.recorded()
                                .effect("e", effect -> task.payload().concat(bytes("e")))
                                .concat(bytes("r"))))
            .onMessage(
                (state, message) -> new Step().event("k", message.getBody().concat(bytes("m"))));
    try (StatefulAgent<SortedMap<String, String>> first = builder.start()) {
      first.step(state -> new Step().event("saved", bytes(LARGE + "s")));
      first.checkpoint().join();
      large.tasks().submit(task("", LARGE).setId("t").setOutcomeTo("a").build()).join();
      soon().until(() -> first.seq() == 2);
    }

    // The payload of a task that has completed.
    assertThat(prune().setAside()).hasSize(1);
    assertThat(prune().deleted()).hasSize(1);
    assertThat(prune().missing()).isEmpty();

    assertThat(result("t")).matches("caxton-ref:[0-9a-f]{64}:3145730:text/plain");
    assertThat(large.tasks().get("t").join().getResult()).isEqualTo(bytes(LARGE + "er"));
    assertThat(closing(builder.start()).<String>read(state -> state.toString().replace(LARGE, "…")))
        .isEqualTo("{k=…erm, saved=…s}");
  }

  @Test
  void shouldKeepTextThatLooksLikeAReference() {
    CaxtonClient through = withStore();
    StatefulAgentBuilder<SortedMap<String, String>> builder =
        StatefulAgent.builder(through, StepMemory.CHATS)
            .id("a")
            .checkpointOnClose(false)
            .onTask(
                (state, task) ->
                    new Step()
                        .event("k", task.payload())
                        .result(task.recorded().effect("e", effect -> task.payload())));

    try (StatefulAgent<SortedMap<String, String>> first = builder.start()) {
      through.tasks().submit(task("", LOOK_ALIKE).setId("t").build()).join();
      assertThat(through.tasks().await("t", Duration.ofMinutes(1)).join().getResult())
          .isEqualTo(bytes(LOOK_ALIKE));
      assertThat(first.<String>read(state -> state.get("k"))).isEqualTo(LOOK_ALIKE);
    }

    assertThat(closing(builder.start()).<String>read(state -> state.get("k")))
        .isEqualTo(LOOK_ALIKE);
  }

  @Test
  void shouldSendAReferenceThatItMadeAsOneAndACopyAsText() {
    CaxtonClient large = withStore();
    ByteString made = large.references().save(bytes("picture"), "image/png");

    large.tasks().submit(task("q", "").setId("made").setPayload(made).build()).join();
    large.tasks().submit(task("q", made.toStringUtf8()).setId("copy").build()).join();

    assertThat(large.tasks().get("made").join().getPayload()).isEqualTo(bytes("picture"));
    assertThat(large.tasks().get("copy").join().getPayload()).isEqualTo(made);
  }

  @Test
  void shouldBringBackWhatIsReferredToAgainAndNameWhatIsDamaged() throws IOException {
    References references = withStore().references();
    ByteString reference = references.save(bytes("picture"), "image/png");
    String hash = prune().setAside().getFirst();

    submit(task("q", "see " + reference.toStringUtf8()));

    assertThat(references.load(reference)).isEqualTo(bytes("picture"));
    assertThat(prune().broughtBack()).containsExactly(hash);
    Files.writeString(folder.resolve(hash), "pictura");
    assertThatThrownBy(() -> references.load(reference)).hasMessageContainingAll(hash, "altered");
    Files.delete(folder.resolve(hash));
    assertThatThrownBy(() -> references.load(reference)).hasMessageContainingAll(hash, "missing");
    assertThat(prune().missing()).containsExactly(hash);
  }
}
