package io.caxton.client.value;

import io.caxton.v1.Apartness;
import io.caxton.v1.ReadInfo;
import io.caxton.v1.SharedEntry;
import io.caxton.v1.SharedValue;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A shared value as it was read.
 *
 * @param apart present if a node that reaches no majority has answered
 */
public record Content(
    SharedValue value, List<SharedEntry> entries, ReadInfo info, Optional<Apartness> apart) {
  /** Of a counter; of a map of counters their sum. */
  public long count(String field) {
    return of(field).mapToLong(SharedEntry::getCount).sum();
  }

  /** The elements of a set, the items of a list, or what the field is set to. */
  public List<String> texts(String field) {
    return of(field).flatMap(entry -> entry.getTextsList().stream()).toList();
  }

  /** What the field is set to; of several texts the newest. */
  public Optional<String> text(String field) {
    return texts(field).stream().reduce((older, newer) -> newer);
  }

  /** Of a map, sorted. */
  public List<String> keys(String field) {
    return of(field).map(SharedEntry::getKey).distinct().toList();
  }

  /** What its maps have under this key. */
  public Content at(String key) {
    return new Content(
        value, entries.stream().filter(entry -> entry.getKey().equals(key)).toList(), info, apart);
  }

  private Stream<SharedEntry> of(String field) {
    return entries.stream().filter(entry -> entry.getField().equals(field));
  }
}
