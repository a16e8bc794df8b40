package io.caxton.client.envelope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Resources;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.caxton.client.codec.AesGcmCodec;
import io.caxton.text.Envelope;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs encryption-cases.json, which all SDKs share. */
final class EncryptionCasesTest {
  private final JsonObject cases;
  private final Envelopes envelopes;

  EncryptionCasesTest() throws IOException {
    cases =
        JsonParser.parseString(
                Resources.toString(
                    Resources.getResource("encryption-cases.json"), StandardCharsets.UTF_8))
            .getAsJsonObject();
    envelopes = new Envelopes(Optional.of(new AesGcmCodec(cases.get("keys").getAsString())));
  }

  @Test
  void shouldWriteAndReadTheSharedFormat() {
    for (JsonElement element : cases.getAsJsonArray("values")) {
      JsonObject value = element.getAsJsonObject();
      ByteString plain = ByteString.copyFromUtf8(value.get("plain").getAsString());
      Optional<String> context = Optional.of(value.get("context").getAsString());
      String text = value.get("text").getAsString();
      assertThat(envelopes.seal(plain, context)).isEqualTo(bytes(value.get("bytes")));
      assertThat(envelopes.sealText(plain.toStringUtf8(), context)).isEqualTo(text);
      assertThat(envelopes.open(ByteString.copyFromUtf8(text))).isEqualTo(plain);
      assertThat(envelopes.open(bytes(value.get("older")))).isEqualTo(plain);
      assertThat(envelopes.seal(plain, Optional.empty()))
          .isNotEqualTo(envelopes.seal(plain, Optional.empty()));
    }
    section("hints")
        .forEach(
            (failure, hint) ->
                assertThat(Envelope.readable(envelopes.sealFailure(failure)))
                    .isEqualTo(hint.getAsString()));
  }

  @Test
  void shouldExplainBadKeys() {
    section("unreadable")
        .forEach(
            (error, value) ->
                assertThatThrownBy(() -> envelopes.open(bytes(value))).hasMessageContaining(error));
    section("invalid_keys")
        .forEach(
            (error, keys) ->
                assertThatThrownBy(() -> new AesGcmCodec(keys.getAsString()))
                    .hasMessageContaining(error));
  }

  @Test
  void shouldEncryptTheSharedFields() {
    Map.of(
            "inputs",
            PayloadFields.INPUTS,
            "bytes",
            PayloadFields.BYTES,
            "failures",
            PayloadFields.FAILURES,
            "texts",
            PayloadFields.TEXTS)
        .forEach(
            (kind, own) ->
                assertThat(section("fields").get(kind).getAsJsonArray())
                    .map(JsonElement::getAsString)
                    .hasSameElementsAs(own));
  }

  private Map<String, JsonElement> section(String name) {
    return cases.getAsJsonObject(name).asMap();
  }

  private static ByteString bytes(JsonElement base64) {
    return ByteString.copyFrom(Base64.getDecoder().decode(base64.getAsString()));
  }
}
