package io.caxton.state.table;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.caxton.state.pack.RowOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Describes a {@link DiskTable}.
 *
 * @param messageBytes the heap that a parsed row needs in addition to its content
 * @param indexKeys a row's keys in all secondary indexes; no two live rows may share a key
 * @param order groups the rows in a file for scans, if the table has groups
 */
public record TableSchema<V extends MessageLite>(
    String name,
    Parser<V> parser,
    int messageBytes,
    Function<V, List<byte[]>> indexKeys,
    Optional<Supplier<RowOrder>> order) {
  Optional<RowOrder> newOrder() {
    return order.map(Supplier::get);
  }
}
