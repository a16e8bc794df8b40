package io.caxton.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a reader without keys can tell about an encrypted value; see docs/internals/encryption.md.
 */
public final class Envelope {
  public static final String BYTES_PREFIX = "caxton-encrypted:";
  public static final String TEXT_PREFIX = "caxton-encrypted-text:";

  /** Its groups are the codec's output in Base64, and the part of a failure that a repair needs. */
  public static final Pattern TEXT =
      Pattern.compile(TEXT_PREFIX + "(?:[0-9a-f]{32})?:([A-Za-z0-9+/=]*+):([^;]*+);");

  /** Replaces an envelope in a shortened response, because half of one cannot be decrypted. */
  public static final ByteString OMITTED = ByteString.copyFromUtf8(BYTES_PREFIX);

  public static final String STEM = "caxton-encrypted";
  private static final ByteString STEM_BYTES = ByteString.copyFromUtf8(STEM);
  private static final Pattern HEADER = Pattern.compile(STEM + "(?:-text)?:([0-9a-f]{32})?:");
  private static final int HEADER_BYTES_MAX = 64;
  private static final String SHOWN = "(encrypted)";

  private Envelope() {}

  public static boolean is(ByteString value) {
    return headerBytes(value) > 0;
  }

  public static boolean is(String text) {
    return text.startsWith(TEXT_PREFIX) && TEXT.matcher(text).matches();
  }

  /** Returns 0 for a value that is not an envelope. */
  public static int headerBytes(ByteString value) {
    if (value.isEmpty() || value.byteAt(0) != 'c' || !value.startsWith(STEM_BYTES)) {
      return 0;
    }
    Matcher header = HEADER.matcher(start(value));
    return header.lookingAt() ? header.end() : 0;
  }

  /** The text itself, or the part that its envelope leaves readable. */
  public static String readable(String text) {
    Matcher envelope = TEXT.matcher(text);
    return envelope.matches() ? envelope.group(2) : text;
  }

  /** Replaces the envelopes in a text for people. */
  public static String shown(String text) {
    return text.contains(TEXT_PREFIX) ? TEXT.matcher(text).replaceAll(SHOWN) : text;
  }

  /** Empty for a value that is not encrypted. */
  public static Optional<String> shown(ByteString value) {
    return is(value) || value.equals(OMITTED) ? Optional.of(SHOWN) : Optional.empty();
  }

  /** The same for two encryptions of one value with different keys. Other values are unchanged. */
  public static ByteString identity(ByteString value) {
    String header =
        is(value) ? start(value) : ReferenceText.in(value).map(ReferenceText::type).orElse("");
    return fingerprinted(header).map(ByteString::copyFromUtf8).orElse(value);
  }

  public static String identity(String text) {
    return fingerprinted(text).orElse(text);
  }

  @SuppressWarnings("unchecked") // A builder builds its own type.
  public static <M extends Message> M identity(M message) {
    if (!isIn(message)) {
      return message;
    }
    Message.Builder copy = message.toBuilder();
    message.getAllFields().forEach((field, value) -> copy.setField(field, identityOfField(value)));
    return (M) copy.build();
  }

  /** Whether a field is, or has, an envelope or a reference to an encrypted object. */
  public static boolean isIn(Object field) {
    return switch (field) {
      case ByteString value -> is(value) || identity(value).size() != value.size();
      case String text -> text.startsWith(STEM) && HEADER.matcher(text).lookingAt();
      case Message message -> message.getAllFields().values().stream().anyMatch(Envelope::isIn);
      case List<?> all -> all.stream().anyMatch(Envelope::isIn);
      default -> false;
    };
  }

  private static Object identityOfField(Object field) {
    return switch (field) {
      case ByteString value -> identity(value);
      case String text -> identity(text);
      case Message message -> identity(message);
      case List<?> all -> all.stream().map(Envelope::identityOfField).toList();
      default -> field;
    };
  }

  private static Optional<String> fingerprinted(String start) {
    return start.startsWith(STEM)
        ? Optional.of(HEADER.matcher(start))
            .filter(header -> header.lookingAt() && header.group(1) != null)
            .map(Matcher::group)
        : Optional.empty();
  }

  private static String start(ByteString value) {
    return value
        .substring(0, Math.min(value.size(), HEADER_BYTES_MAX))
        .toString(StandardCharsets.ISO_8859_1);
  }
}
