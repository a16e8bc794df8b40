package io.caxton.client.durable;

import java.util.List;

/**
 * What a fork would do with the original run's entries. Their results are omitted.
 *
 * @param repeated the entries that run again if the handler reaches them
 */
public record ForkPreview(List<HistoryEntry> reused, List<HistoryEntry> repeated) {
  /** The keys of the external calls that would be made again, with new idempotency keys. */
  public List<String> repeatedEffects() {
    return repeated.stream()
        .filter(entry -> entry.kind() == HistoryEntry.Kind.EFFECT)
        .map(HistoryEntry::key)
        .toList();
  }
}
