package io.caxton.state.table;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** An item of a list, with the key after which the list can continue, even in a later state. */
public record Keyed<T>(ByteString key, T item) {
  /** The key before all items. */
  public static final ByteString START = ByteString.EMPTY;

  public <U> Keyed<U> map(Function<T, U> change) {
    return new Keyed<>(key, change.apply(item));
  }

  /** A key that sorts as the number does. */
  public static ByteString keyOf(long number) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  /** The number with which a key begins, or -1 for {@link #START}. */
  public static long numberOf(ByteString key) {
    return key.size() < Long.BYTES ? -1 : key.asReadOnlyByteBuffer().getLong();
  }

  /** Lists items by their ascending numbers, and reads only those after the key. */
  public static <T> Stream<Keyed<T>> numbered(
      IntStream numbers, ByteString after, IntFunction<T> item) {
    long last = numberOf(after);
    return numbers.filter(i -> i > last).mapToObj(i -> new Keyed<>(keyOf(i), item.apply(i)));
  }

  /**
   * Lists one section of a list whose sections are sorted by their prefixes.
   *
   * @param items takes and returns keys without the prefix
   */
  public static <T> Stream<Keyed<T>> section(
      ByteString prefix, ByteString after, Function<ByteString, Stream<Keyed<T>>> items) {
    boolean inside = after.startsWith(prefix);
    if (!inside && ByteString.unsignedLexicographicalComparator().compare(after, prefix) > 0) {
      return Stream.empty();
    }
    return items
        .apply(inside ? after.substring(prefix.size()) : START)
        .map(row -> new Keyed<>(prefix.concat(row.key), row.item));
  }
}
