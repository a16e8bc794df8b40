package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.StoredDocument;
import java.util.List;

/** The secondary indexes of the document table. */
public final class DocumentKeys {
  /** Documents with a time to live, by the wall-clock time of their expiry. */
  public static final char EXPIRY = 'e';

  /** All documents, by key. */
  private static final char ORDERED = 'k';

  private DocumentKeys() {}

  public static List<byte[]> of(StoredDocument row) {
    byte[] ordered = exactly(row.getDocument().getKey());
    long expiry = row.getDocument().getExpiresWallMillis();
    return expiry == 0
        ? List.of(ordered)
        : List.of(ordered, IndexKey.timer(EXPIRY, expiry, row.getOrder()));
  }

  public static byte[] exactly(String key) {
    return IndexKey.of(ORDERED).partition().text(key).build();
  }

  public static byte[] startingWith(String prefix) {
    return IndexKey.of(ORDERED).partition().textPrefix(prefix).build();
  }
}
