package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.AgentMessages;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.NewCheckpoint;
import io.caxton.client.console.ExitCode;
import io.caxton.v1.NewEvent;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RegisterAgentRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of an agent's memory and talk, at real servers. */
@Tag("api")
class AgentCommandsTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private CaxtonClient client;
  private AgentEpoch agent;

  @BeforeEach
  void start() {
    client = shared.client();
    agent = register("worker");
    for (String body : List.of("one", "two", "three")) {
      CaxtonException.join(
          client
              .journals()
              .of(agent)
              .append(NewEvent.newBuilder().setBody(ByteString.copyFromUtf8(body)).build()));
    }
  }

  private AgentEpoch register(String id) {
    RegisterAgentRequest request =
        RegisterAgentRequest.newBuilder().setAgentId(id).setLeaseMillis(600_000).build();
    return AgentEpoch.of(CaxtonException.join(client.agents().register(request)));
  }

  private void save(long covers) {
    CaxtonException.join(
        client
            .checkpoints()
            .of(agent)
            .save(new NewCheckpoint(covers, "s1", "test", false), new byte[100]));
  }

  @Test
  void shouldShowJournalAndCheckpointsAndPinOne(@TempDir Path folder) {
    save(1);
    save(2);
    assertThat(shared.caxton("agent", "journal", "worker", "--last", "2").succeeded().output())
        .contains("two")
        .contains("three")
        .doesNotContain("one");

    var newest = shared.json("agent", "checkpoints", "worker").getAsJsonArray("checkpoints").get(0);
    String version = newest.getAsJsonObject().get("version").getAsString();
    assertThat(newest.getAsJsonObject().get("covers_seq").getAsInt()).isEqualTo(2);
    assertThat(
            shared.caxton("agent", "checkpoints", "worker", "--pin", version).succeeded().output())
        .contains("pinned");
    Cli.Result refused = shared.caxton("agent", "checkpoints", "worker", "--delete", version);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.output()).contains("CHECKPOINT_NEEDED");
    assertThat(shared.caxton("agent", "journal", "nobody").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);

    Path state = folder.resolve("worker.state");
    shared.caxton("agent", "save-state", "worker", state.toString()).succeeded();
    assertThat(state).hasBinaryContent(new byte[100]);
    assertThat(shared.json("agent", "trim", "worker", "--through", "1").get("first_seq").getAsInt())
        .isEqualTo(2);
    assertThat(shared.caxton("agent", "drain", "worker").succeeded().output())
        .contains("worker is draining");
    shared.caxton("agent", "deregister", "worker").succeeded();
  }

  @Test
  void shouldJoinAConversationAndLookAfterNodes() {
    shared
        .caxton("conversation", "send", "c", "where is it?", "--from", "me", "--to", "worker")
        .succeeded();
    assertThat(shared.json("conversation", "get", "c").get("last_seq").getAsInt()).isEqualTo(1);
    assertThat(shared.caxton("conversation", "close", "c").succeeded().output())
        .contains("1 conversation closed");

    assertThat(shared.json("cluster", "snapshot").getAsJsonArray("nodes").get(0).getAsJsonObject())
        .satisfies(node -> assertThat(node.get("position").getAsLong()).isPositive());
    assertThat(shared.caxton("cluster", "digest", "n1").succeeded().output()).contains("n1");
    assertThat(shared.caxton("cluster", "digest", "n9").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void shouldExplainAndBeginARecovery() {
    save(2);
    assertThat(shared.caxton("agent", "explain", "worker").succeeded().output())
        .contains("RUNNING")
        .contains("covers events up to 2")
        .contains("events to apply")
        .contains("1 (3 to 3");

    assertThat(
            shared.caxton("agent", "explain", "worker", "--schema", "other").succeeded().output())
        .contains("would be rejected")
        .contains("SCHEMA_UNREADABLE")
        .doesNotContain("events to apply");

    Cli.Result lives = shared.caxton("agent", "recover", "worker");
    assertThat(lives.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(lives.output()).contains("is RUNNING").contains("--yes");

    JsonObject begun = shared.json("agent", "recover", "worker", "--yes");
    assertThat(begun.getAsJsonObject("agent").get("epoch").getAsLong())
        .isEqualTo(agent.epoch() + 1);
    assertThat(begun.getAsJsonObject("agent").get("state").getAsString()).isEqualTo("RECOVERING");
    assertThat(begun.getAsJsonObject("plan").get("from_seq").getAsLong()).isEqualTo(3);

    assertThat(
            shared.json("agent", "explain", "worker").getAsJsonObject("last").get("attempts_total"))
        .satisfies(total -> assertThat(total.getAsInt()).isEqualTo(1));
    assertThat(shared.caxton("agent", "recover", "worker", "--yes", "--schema", "other").exitCode())
        .isEqualTo(ExitCode.FAILED);
    // It is in no quarantine.
    assertThat(shared.caxton("agent", "release", "worker", "--by", "retry").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void shouldShowWhatAgentsSayAndOwe() {
    AgentMessages boss = client.conversations().of(register("boss"));
    boss.open(OpenConversationRequest.newBuilder().setConversationId("talk").build()).join();
    boss.send(
            NewMessage.newBuilder()
                .setConversationId("talk")
                .setToAgent("worker")
                .setPerformative(Performative.PERFORMATIVE_QUERY)
                .setReplyWith("r1")
                .setBody(ByteString.copyFromUtf8("how many?"))
                .build())
        .join();

    assertThat(shared.caxton("conversation", "list", "--agent", "worker").succeeded().output())
        .contains("talk")
        .contains("boss,worker");
    assertThat(shared.json("conversation", "get", "talk").get("last_seq").getAsInt()).isEqualTo(1);
    assertThat(shared.caxton("conversation", "history", "talk").succeeded().output())
        .contains("boss → worker  QUERY  reply-with r1  how many?");
    assertThat(shared.caxton("conversation", "pending", "worker").succeeded().output())
        .containsSubsequence("owed to", "boss", "talk", "r1", "never");
    assertThat(shared.json("conversation", "pending", "boss").get("owed_total").getAsInt())
        .isEqualTo(1);
    assertThat(shared.caxton("conversation", "get", "none").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
  }
}
