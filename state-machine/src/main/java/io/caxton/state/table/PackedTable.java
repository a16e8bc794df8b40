package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.DiskSegment;
import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.KeyFilter;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.PackSection;
import io.caxton.state.pack.RowBytes;
import io.caxton.state.pack.RowMarks;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A table by ASCII ids whose rows may be packed: kept as bytes, in memory until a snapshot has them
 * in a file, with nothing for a collector to follow and no work at a start. For rows that nobody
 * will look at soon. A row that is changed becomes a message again. Packed rows have a place, by
 * which they are found fastest. Apply thread only; {@link #freeze} gives maps for any.
 */
public final class PackedTable<V extends MessageLite> implements StoredTable<String, V> {
  private final Table<String, V> messages = new Table<>();
  private final PackedRows packed;
  private final Parser<V> parser;
  private final BooleanSupplier filesKept;
  private Map<String, V> frozen = Map.of();
  private boolean touched = true;
  // A snapshot has packed rows among those of the table.
  private boolean packedInTable;
  // The highest number in a key that was ever among the messages.
  private long messageNumberMax;
  // Whoever looks at a row mostly changes it next.
  private long lastPlace;

  /** Told of each packed row that got another place. */
  public interface Mover<V> {
    void moved(V row, long place);
  }

  /**
   * @param segmentRowsMax packed rows that are kept together, and go together
   * @param filesKept whether snapshots keep packed rows in files of their own, not with the table
   */
  public PackedTable(
      Parser<V> parser, int segmentRowsMax, BooleanSupplier filesKept, Mover<V> mover) {
    this.parser = parser;
    this.filesKept = filesKept;
    this.packed =
        new PackedRows(segmentRowsMax, (row, place) -> mover.moved(row.parse(parser), place));
  }

  /** The row, or null as in a map. */
  public V get(String key) {
    V row = messages.get(key);
    if (row != null || packed.isEmpty()) {
      return row;
    }
    long place = packed.find(key);
    return place < 0 ? null : at(place);
  }

  public boolean contains(String key) {
    return (KeyFilter.number(key) <= messageNumberMax && messages.contains(key))
        || (!packed.isEmpty() && packed.find(key) >= 0);
  }

  /** A packed row. */
  public V at(long place) {
    lastPlace = place;
    return packed.at(place).parse(parser);
  }

  /** False, and nothing is changed, if the key is taken. */
  public boolean insert(String key, V row) {
    V before = messages.put(key, row);
    if (before != null) {
      messages.put(key, before);
      return false;
    }
    if (!packed.isEmpty() && packed.find(key) >= 0) {
      messages.remove(key);
      return false;
    }
    newMessage(key);
    return true;
  }

  private void newMessage(String key) {
    touched = true;
    messageNumberMax = Math.max(messageNumberMax, KeyFilter.number(key));
  }

  /** As {@link #insert}, packed; returns its place, or -1 if the key is taken. */
  public long insertPacked(String key, V row) {
    return insertPacked(key, row.toByteArray());
  }

  /** The same for the very bytes that its message would write. */
  public long insertPacked(String key, byte[] row) {
    return contains(key) ? -1 : append(key, row);
  }

  private long append(String key, byte[] row) {
    long place = packed.append(key.getBytes(StandardCharsets.US_ASCII), row);
    packedChanged(key);
    return place;
  }

  /** In place of the row that is there. */
  public void replace(String key, V row) {
    touched = true;
    V before = messages.put(key, row);
    if (before == null) {
      newMessage(key);
      removePacked(key);
      packedChanged(key);
    }
  }

  /** As {@link #replace}, packed; returns its place. */
  public long replacePacked(String key, V row) {
    if (messages.remove(key) == null) {
      removePacked(key);
    }
    return append(key, row.toByteArray());
  }

  private void removePacked(String key) {
    long place = packed.isAt(lastPlace, key) ? lastPlace : packed.find(key);
    if (place < 0) {
      throw new IllegalStateException("no row " + key);
    }
    packed.remove(place);
  }

  /** A packed row as it is now; who keeps it holds on to the rows beside it. */
  public RowBytes rowAt(long place) {
    return packed.at(place);
  }

  /** Removes a packed row, of whose place nobody must be told any more, and returns it. */
  public RowBytes removeAt(long place) {
    RowBytes row = packed.at(place);
    packed.removeAndMove(place);
    packedChanged(row.key());
    return row;
  }

  /** Returns the row before, or null. */
  public V remove(String key) {
    touched = true;
    V before = messages.remove(key);
    if (before == null) {
      long place = packed.find(key);
      if (place >= 0) {
        before = at(place);
        packed.remove(place);
        packedChanged(key);
      }
    }
    return before;
  }

  private void packedChanged(String key) {
    touched = true;
    if (!filesKept.getAsBoolean()) {
      messages.rowsElsewhere(packed.live());
      messages.changedElsewhere(key);
    }
  }

  /** In how many pieces the packed rows lie. */
  int packedSegments() {
    return packed.segments();
  }

  @Override
  public boolean isEmpty() {
    return size() == 0;
  }

  public int size() {
    return messages.size() + packed.live();
  }

  @Override
  public long heapBytes(int rowBytes) {
    return messages.heapBytes(rowBytes) + packed.heapBytes();
  }

  @Override
  public Map<String, V> freeze() {
    if (touched) {
      touched = false;
      frozen =
          packed.isEmpty()
              ? messages.freeze()
              : new LayeredRows<>(messages.freeze(), packed.freeze(), parser);
    }
    return frozen;
  }

  @Override
  public ChangedKeys<String> takeChanges() {
    if (!filesKept.getAsBoolean()) {
      packedInTable |= !packed.isEmpty();
    } else if (packedInTable) {
      packedInTable = false;
      messages.allChanged();
    }
    return messages.takeChanges();
  }

  /** Tells a snapshot where the packed rows are. */
  public void freezePacked(String fleet, FrozenPacks packs) {
    packed.freeze(fleet, packs);
  }

  /** Of all tables, before any is frozen: a file holds rows of many. */
  public void countInFiles(FrozenPacks packs) {
    packed.countInFiles(packs);
  }

  /** Of those that are not packed, as they are serialized. */
  public long messageBytes() {
    return messages.heapBytes(0);
  }

  /** What of the heap the packed rows take that the next snapshot puts into a file. */
  public long unsavedBytes() {
    return filesKept.getAsBoolean() ? packed.unsavedBytes() : 0;
  }

  /** Whether the part has rows of this very table. */
  public boolean owns(PackPart part) {
    return part.table() == packed;
  }

  /**
   * The rows of the part are in a file.
   *
   * @return where they are now; nothing may use their old places any more
   */
  public DiskSegment packed(PackPart part, PackSection section) {
    touched = true;
    return packed.packed(part, section);
  }

  /** Rows that a snapshot has in a file. */
  public DiskSegment load(PackSection section, RowMarks gone) {
    touched = true;
    return packed.load(section, gone);
  }

  @Override
  public void returnChanges(ChangedKeys<String> taken) {
    messages.returnChanges(taken);
  }

  @Override
  public void load(String key, V row) {
    newMessage(key);
    messages.load(key, row);
  }

  /** The same, packed, out of the middle of arrays. Returns its place. */
  public long loadPacked(byte[] keys, int keyFrom, int keyTo, byte[] rows, int rowFrom, int rowTo) {
    touched = true;
    packedInTable = true;
    long place = packed.load(keys, keyFrom, keyTo, rows, rowFrom, rowTo);
    messages.rowsElsewhere(packed.live());
    return place;
  }
}
