package io.caxton.text;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What stands in the place of bytes that lie in a store. */
public record ReferenceText(String sha256, long bytes, String type) {
  public static final String PREFIX = "caxton-ref:";

  /** Finds one among other bytes, read as ISO 8859-1; its group is the hash. */
  public static final Pattern BEGINNING = Pattern.compile(PREFIX + "([0-9a-f]{64}):");

  private static final Pattern WHOLE = Pattern.compile(BEGINNING + "([0-9]{1,18}):([ -~]{0,128})");
  private static final ByteString PREFIX_BYTES = ByteString.copyFromUtf8(PREFIX);

  /** Empty for bytes that stand for themselves. */
  public static Optional<ReferenceText> in(ByteString bytes) {
    if (bytes.isEmpty()
        || bytes.byteAt(0) != PREFIX_BYTES.byteAt(0)
        || !bytes.startsWith(PREFIX_BYTES)) {
      return Optional.empty();
    }
    return Optional.of(WHOLE.matcher(bytes.toStringUtf8()))
        .filter(Matcher::matches)
        .map(
            found ->
                new ReferenceText(found.group(1), Long.parseLong(found.group(2)), found.group(3)));
  }

  @Override
  public String toString() {
    return PREFIX + sha256 + ':' + bytes + ':' + type;
  }
}
