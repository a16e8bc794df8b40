package io.caxton.state.pack;

import io.caxton.state.hash.Hash64;
import io.caxton.v1.PackedGroup;
import java.util.BitSet;

/** Reads what {@link SearchWriter} wrote. In a file without it, every row is a candidate. */
public record GroupSearch(PackFile file, PackedGroup stored, PackGroup group) {
  /** How many consecutive ranks share one range of times. The file format depends on it. */
  static final int ZONE_RANKS = 32;

  private static final long ZONE_BYTES = 3L * Long.BYTES;

  /** Maps a term and all of its entries to the same key. */
  static long filterKey(long term) {
    return Hash64.mix(term & -PackSection.ROWS_MAX);
  }

  /** Whether ranks follow the order of submission. */
  public boolean isOrdered() {
    return stored.hasSearch() || stored.getBySubmission();
  }

  /** Reads nothing from the file. */
  public boolean mayMatch(SearchQuery query) {
    for (long[] terms : query.terms()) {
      if (!mayHaveAny(terms)) {
        return false;
      }
    }
    return query.overlaps(
        group.submittedWallMillisMin(),
        // The oldest files have no maximum.
        group.submittedWallMillisMax() == 0 ? Long.MAX_VALUE : group.submittedWallMillisMax(),
        stored.hasSearch() ? stored.getSearch().getFinishedWallMillisMax() : Long.MAX_VALUE);
  }

  private boolean mayHaveAny(long[] terms) {
    for (long term : terms) {
      if (group.mayHaveTerm(term)) {
        return true;
      }
    }
    return false;
  }

  /** The ranks of the rows that may match. Hashes can collide. */
  public BitSet candidates(SearchQuery query) {
    BitSet ranks = new BitSet();
    ranks.set(0, group.size());
    for (long[] terms : query.terms()) {
      if (stored.hasSearch() && !ranks.isEmpty()) {
        ranks.and(withAny(terms));
      }
    }
    if (stored.hasSearch() && query.limitsTime()) {
      dropOtherTimes(query, ranks);
    }
    return ranks;
  }

  /** The wall clock can step back, so a binary search would miss rows. */
  private void dropOtherTimes(SearchQuery query, BitSet ranks) {
    for (int rank = ranks.nextSetBit(0); rank >= 0; ) {
      int zone = rank / ZONE_RANKS;
      int end = (zone + 1) * ZONE_RANKS;
      long at = stored.getSearch().getZonesAt() + zone * ZONE_BYTES;
      if (!query.overlaps(
          file.longAt(at), file.longAt(at + Long.BYTES), file.longAt(at + 2L * Long.BYTES))) {
        ranks.clear(rank, end);
      }
      rank = ranks.nextSetBit(end);
    }
  }

  public int row(int rank) {
    return stored.hasSearch() && !stored.getBySubmission()
        ? file.intAt(place(stored.getSearch().getTerms()) + (long) rank * Integer.BYTES)
        : group.row(rank);
  }

  private BitSet withAny(long[] terms) {
    BitSet ranks = new BitSet();
    for (long term : terms) {
      if (!group.mayHaveTerm(term)) {
        continue;
      }
      long prefix = term & -PackSection.ROWS_MAX;
      for (int i = ceiling(prefix); i < stored.getSearch().getTerms(); i++) {
        long entry = file.longAt(place(i));
        if ((entry & -PackSection.ROWS_MAX) != prefix) {
          break;
        }
        ranks.set((int) (entry - prefix));
      }
    }
    return ranks;
  }

  private int ceiling(long entry) {
    int low = 0;
    int high = stored.getSearch().getTerms();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (file.longAt(place(middle)) < entry) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private long place(int entry) {
    return stored.getSearch().getAt() + (long) entry * Long.BYTES;
  }
}
