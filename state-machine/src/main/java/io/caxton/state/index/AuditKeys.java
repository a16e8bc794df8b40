package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.AuditEntry;
import java.util.List;
import java.util.stream.Stream;

/** The indexes of the audit log. Each is sorted by position. */
public final class AuditKeys {
  private AuditKeys() {}

  public static List<byte[]> of(AuditEntry entry) {
    return Stream.of(all(), inFleet(entry.getFleet()), byIdentity(entry.getIdentity()))
        .map(prefix -> prefix.number(entry.getPosition()).build())
        .toList();
  }

  public static IndexKey all() {
    return RowKeys.byAge();
  }

  public static IndexKey inFleet(String fleet) {
    return IndexKey.of('f').text(fleet).partition();
  }

  public static IndexKey byIdentity(String identity) {
    return RowKeys.ownedBy(identity);
  }
}
