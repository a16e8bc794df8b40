package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.v1.Capability;
import io.caxton.v1.NewMessage;
import io.caxton.v1.OpenConversationRequest;
import io.caxton.v1.Performative;
import io.caxton.v1.RegisterAgentRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rules of routes and their explanation, from the command line at a real server. */
@Tag("api")
class RouteCommandsTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  @Test
  void shouldSendWhereTheExplanationSays() {
    // given
    CaxtonClient client = shared.client();
    AgentEpoch asker = register(client, "asker", "");
    register(client, "old", "1.9");
    register(client, "new", "1.10");
    CaxtonException.join(
        client
            .conversations()
            .of(asker)
            .open(OpenConversationRequest.newBuilder().setConversationId("c").build()));

    // when
    shared
        .caxton(
            "route",
            "put",
            "ocr",
            "--to=capability:ocr",
            "--strategy=round-robin",
            "--version-match=at-least")
        .succeeded();
    String text = shared.caxton("route", "explain", "ocr:1.9.1").succeeded().output();

    JsonObject json = shared.json("route", "explain", "ocr:1.9");

    // then
    assertThat(text).contains("recipient", "new", "WRONG_VERSION", "round-robin");
    assertThat(json.get("agent_id").getAsString()).isEqualTo("new");
    assertThat(
            CaxtonException.join(
                    client
                        .conversations()
                        .of(asker)
                        .send(
                            NewMessage.newBuilder()
                                .setConversationId("c")
                                .setToCapability("ocr:1.9")
                                .setPerformative(Performative.PERFORMATIVE_REQUEST)
                                .build()))
                .getToAgent())
        .isEqualTo("new");
    assertThat(shared.json("route", "explain", "ocr:1.9").get("agent_id").getAsString())
        .isEqualTo("old");
  }

  private static AgentEpoch register(CaxtonClient client, String id, String version) {
    RegisterAgentRequest.Builder request =
        RegisterAgentRequest.newBuilder().setAgentId(id).setLeaseMillis(600_000);
    if (!version.isEmpty()) {
      request.addCapabilities(Capability.newBuilder().setName("ocr").setVersion(version));
    }
    return AgentEpoch.of(CaxtonException.join(client.agents().register(request.build())));
  }
}
