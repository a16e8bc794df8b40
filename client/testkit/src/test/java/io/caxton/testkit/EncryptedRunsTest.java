package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.codec.AesGcmCodec;
import io.caxton.client.codec.UnreadablePayload;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import org.junit.jupiter.api.Test;

/** A worker without keys meets values that are encrypted, or that only look so. */
class EncryptedRunsTest extends RunTestBase {
  @Test
  void shouldRepeatACallThatLacksAKeyOnlyWhileAttemptsLast() {
    var codec = new AesGcmCodec("fingerprint=" + "A".repeat(43) + "=\nk=" + "E".repeat(43) + "=");
    CaxtonClient keyed = closing(caxton.newClient().payloadCodec(codec).build());
    keyed.documents().put("receipt", "a").join();
    agent(
        "q",
        task ->
            task.recorded()
                .effect(
                    "pay",
                    EffectPolicy.REPEAT,
                    call -> {
                      called("pay");
                      return client.documents().get("receipt").join().orElseThrow().getValue();
                    }));
    assertThat(ended(submit(retried("q", 2))).getFailuresList().getLast().getMessage())
        .contains("no keys");
    assertThat(calls).hasSize(2);

    Workflow<String, String> echo = Workflow.of("echo", String.class, String.class);
    closing(Worker.builder(keyed).handle(echo, (run, text) -> text).start());
    String id = echo.submit(keyed, "a").id();
    assertThatThrownBy(() -> echo.handle(client, id).result())
        .isInstanceOf(UnreadablePayload.class);
  }

  @Test
  void shouldRejectAnInputOrResultThatLooksEncrypted() {
    var lookAlike = bytes("caxton-encrypted::x");
    assertThatThrownBy(() -> submit(retried("q", 1).setPayload(lookAlike)))
        .hasMessageContaining("reserved");
    agent("q", task -> lookAlike);
    assertThat(ended(submit(retried("q", 1))).getFailuresList().getLast().getMessage())
        .contains("reserved");
  }
}
