package io.caxton.client.agent.effect;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.caxton.v1.EntryKind;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The keys under which operations are recorded. */
public final class Keys {
  static final int CHARACTERS_MAX = 100;

  /** Follows an operation's key in the key of the sleep after one of its tries. */
  static final String RETRY = "/caxton-retry-";

  /** Begins the key of a value that the engine records for a plain timer. */
  public static final String TIMER = "caxton-timer-";

  /**
   * Followed by the inserted_at of operations that were taken for new code, but had lost a race.
   */
  public static final String LOSER = "caxton-loser-";

  private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9._:/-]+");
  private static final Pattern HOLD = Pattern.compile("/unknown-[0-9]+$");
  private static final HexFormat HEX = HexFormat.of().withPrefix(":");

  private Keys() {}

  /** Writes each byte that a key cannot contain as a colon and two hexadecimal digits. */
  public static String escape(String key) {
    return UNSAFE
        .matcher(key)
        .replaceAll(unsafe -> HEX.formatHex(unsafe.group().getBytes(StandardCharsets.UTF_8)));
  }

  /** Whether this is the key of the question that holds an effect with an unknown outcome. */
  public static boolean isHold(String key) {
    return HOLD.matcher(key).find();
  }

  /** The keys of at least {@code from} characters inside which this one can be nested. */
  static Stream<String> outer(String key, int from) {
    return IntStream.range(from, key.length())
        .filter(i -> key.charAt(i) == '/')
        .mapToObj(i -> key.substring(0, i));
  }

  static String name(EntryKind kind) {
    return kind.name().replace("ENTRY_KIND_", "");
  }

  /** Eight characters that stand for a key where it may not fit. */
  static String digest(String key) {
    return Hashing.murmur3_32_fixed().hashString(key, StandardCharsets.UTF_8).toString();
  }

  /** What the keys of a loop or fan-out have in common. */
  static String withoutDigits(String key) {
    return CharMatcher.inRange('0', '9').removeFrom(key);
  }
}
