package io.caxton.client.envelope;

import com.google.protobuf.ByteString;
import io.caxton.client.codec.PayloadCodec;
import io.caxton.client.codec.UnreadablePayload;
import io.caxton.text.Envelope;
import io.caxton.v1.RecordedEffect;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Puts single values into envelopes and takes them out; see docs/internals/encryption.md. */
public record Envelopes(Optional<PayloadCodec> codec) {
  /** What the cluster reads in a failure when it plans a resume. */
  private static final Pattern HINT =
      Pattern.compile(
          "^the call was made, but its result is unusable"
              + "|(?:(?:Step|Effect|Child)Failed:|step|effect) '[A-Za-z0-9._:/-]{1,128}' failed"
              + "|child run [0-9a-fx]{1,64}/[A-Za-z0-9._:/-]{1,128} failed");

  /** Readers would try to decrypt such a value, and its run would wait for a key forever. */
  public static void checkPlain(ByteString value, String what) {
    if (Envelope.is(value)) {
      String header = value.substring(0, Envelope.headerBytes(value)).toStringUtf8();
      throw new IllegalArgumentException(what + " begins with '" + header + "', which is reserved");
    }
  }

  public ByteString seal(ByteString value, Optional<String> context) {
    if (codec.isEmpty()) {
      return value;
    }
    byte[] data = value.toByteArray();
    return ByteString.copyFromUtf8(Envelope.BYTES_PREFIX + fingerprint(data, context) + ":")
        .concat(ByteString.copyFrom(codec.get().encode(data, context)));
  }

  public String sealText(String text, Optional<String> context) {
    return sealText(text, context, "");
  }

  private String sealText(String text, Optional<String> context, String hint) {
    if (codec.isEmpty() || text.isEmpty()) {
      return text;
    }
    byte[] data = text.getBytes(StandardCharsets.UTF_8);
    String encoded = Base64.getEncoder().encodeToString(codec.get().encode(data, context));
    return Envelope.TEXT_PREFIX + String.join(":", fingerprint(data, context), encoded, hint) + ";";
  }

  String sealFailure(String text) {
    Matcher hint = HINT.matcher(text);
    return text.equals("cancelled by the handler")
        ? text
        : sealText(text, Optional.empty(), hint.find() ? hint.group() : "");
  }

  /** Returns plaintext unchanged, and throws {@link UnreadablePayload} without the right key. */
  public ByteString open(ByteString value) {
    int header = Envelope.headerBytes(value);
    if (header == 0) {
      return value;
    }
    PayloadCodec own =
        codec.orElseThrow(
            () -> new UnreadablePayload("it is encrypted, but this client has no keys"));
    byte[] data = value.substring(header).toByteArray();
    try {
      if (!value.startsWith(Envelope.OMITTED)) {
        String text = new String(data, StandardCharsets.UTF_8);
        data = Base64.getDecoder().decode(text.substring(0, text.indexOf(':')));
      }
      return ByteString.copyFrom(own.decode(data));
    } catch (RuntimeException failed) {
      throw new UnreadablePayload(
          Objects.requireNonNullElse(failed.getMessage(), failed.toString()));
    }
  }

  /** Throws if the transport had to leave this value in its envelope. */
  public ByteString require(ByteString value) {
    if (Envelope.is(value)) {
      open(value);
      throw new UnreadablePayload("the codec failed temporarily, or the value is encrypted twice");
    }
    return value;
  }

  public void require(RecordedEffect entry) {
    require(entry.getResult());
    require(entry.getFailureBytes());
    require(entry.getOrigin().getEncryptedDigest());
    if (entry.hasQuestion()) {
      require(entry.getQuestion().getAsked().getTextBytes());
      require(entry.getQuestion().getAnswerBytes());
      require(entry.getQuestion().getNoteBytes());
    }
  }

  private String fingerprint(byte[] data, Optional<String> context) {
    Optional<byte[]> hash = context.flatMap(id -> codec.orElseThrow().fingerprint(data, id));
    if (hash.isPresent() && hash.get().length != 16) {
      throw new IllegalArgumentException(
          "the codec's fingerprint has " + hash.get().length + " bytes, but must have 16");
    }
    return hash.map(HexFormat.of()::formatHex).orElse("");
  }
}
