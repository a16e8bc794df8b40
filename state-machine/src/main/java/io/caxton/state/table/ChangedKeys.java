package io.caxton.state.table;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The keys of the rows put or removed since a moment, or "too many to list": then the whole table
 * must be written. A row that came and went since then has changed nothing.
 */
public final class ChangedKeys<K> {
  /** Below this many keys they are always listed. */
  static final int KEYS_MIN = 65_536;

  /** True where it is certain that the key had no row at that moment. */
  private Map<K, Boolean> keys = new HashMap<>();

  private boolean tooMany;

  /**
   * @param wasFree the key had no row just before
   */
  void put(K key, boolean wasFree, int tableRows) {
    if (!tooMany && keys.putIfAbsent(key, wasFree) == null) {
      giveUpIfMost(tableRows);
    }
  }

  void removed(K key, int tableRows) {
    if (!tooMany && !keys.remove(key, true)) {
      put(key, false, tableRows);
    }
  }

  private void giveUpIfMost(int tableRows) {
    if (keys.size() > KEYS_MIN && keys.size() > tableRows / 2) {
      giveUp();
    }
  }

  /** Those of the time before this one's moment. */
  void addAll(ChangedKeys<K> others) {
    if (others.tooMany) {
      giveUp();
    } else if (!tooMany) {
      others.keys().forEach(key -> keys.put(key, false));
    }
  }

  void giveUp() {
    tooMany = true;
    keys = Map.of();
  }

  /** True if more than about half of the table changed: the keys are not known. */
  public boolean tooMany() {
    return tooMany;
  }

  /** Empty if {@link #tooMany}. */
  public Set<K> keys() {
    return keys.keySet();
  }
}
