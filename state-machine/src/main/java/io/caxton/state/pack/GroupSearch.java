package io.caxton.state.pack;

import io.caxton.v1.PackedGroup;
import java.util.BitSet;
import java.util.List;

/** Reads what {@link SearchWriter} wrote. In a file without it, every row is a candidate. */
public record GroupSearch(PackFile file, PackedGroup stored, PackGroup group) {
  /** Whether ranks follow the order of submission. */
  public boolean isOrdered() {
    return stored.hasSearch() || stored.getBySubmission();
  }

  public long finishedWallMillisMax() {
    return stored.hasSearch() ? stored.getSearch().getFinishedWallMillisMax() : Long.MAX_VALUE;
  }

  /** The ranks of the rows that may have a term from each set. Hashes can collide. */
  public BitSet candidates(List<long[]> sets) {
    BitSet ranks = new BitSet();
    ranks.set(0, group.size());
    for (long[] terms : sets) {
      if (stored.hasSearch() && !ranks.isEmpty()) {
        ranks.and(withAny(terms));
      }
    }
    return ranks;
  }

  public int row(int rank) {
    return stored.hasSearch() && !stored.getBySubmission()
        ? file.intAt(place(stored.getSearch().getTerms()) + (long) rank * Integer.BYTES)
        : group.row(rank);
  }

  private BitSet withAny(long[] terms) {
    BitSet ranks = new BitSet();
    for (long term : terms) {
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
