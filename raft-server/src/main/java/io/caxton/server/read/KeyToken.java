package io.caxton.server.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.caxton.state.check.PageChecks;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.Page;
import io.caxton.v1.ReadInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A page token that contains all that the next page needs. It retains nothing on the server, never
 * expires and is valid on every node.
 *
 * @param position where the first page was read
 * @param key that of the last item
 */
public record KeyToken(long position, long tickMillis, ByteString key) {
  private static final int HEAD_BYTES = Integer.BYTES + 2 * Long.BYTES;

  public static KeyToken first(State state) {
    return new KeyToken(state.position(), state.tick(), Keyed.START);
  }

  public static KeyToken parse(Message query, Page page) {
    if (!page.getToken().startsWith(PageChecks.KEY_TOKEN_PREFIX)) {
      // A node of an earlier release issued it.
      throw PinnedLists.expired();
    }
    try {
      ByteBuffer bytes =
          ByteBuffer.wrap(
              Base64.getUrlDecoder()
                  .decode(page.getToken().substring(PageChecks.KEY_TOKEN_PREFIX.length())));
      if (bytes.remaining() < HEAD_BYTES || bytes.getInt() != checksum(query, bytes.array())) {
        throw PinnedLists.ofAnotherList(page);
      }
      return new KeyToken(bytes.getLong(), bytes.getLong(), ByteString.copyFrom(bytes));
    } catch (IllegalArgumentException notBase64) {
      throw PinnedLists.ofAnotherList(page);
    }
  }

  /** The page that follows this token. */
  public <T extends MessageLite> PinnedLists.Slice<T> read(
      Message query, Scan<T> scan, State state, ReadInfo info, Page page) {
    ScanCursor<T> cursor = new ScanCursor<>(scan, state, key);
    List<T> items = cursor.read(PinnedLists.size(page));
    ReadInfo first = info.toBuilder().setPosition(position).setTickMillis(tickMillis).build();
    return new PinnedLists.Slice<>(
        items,
        PinnedLists.continued(first, state.position()),
        cursor.hasMore() ? next(query, cursor.key()) : "",
        0);
  }

  private String next(Message query, ByteString last) {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + last.size());
    last.copyTo(bytes.putInt(0).putLong(position).putLong(tickMillis));
    bytes.putInt(0, checksum(query, bytes.array()));
    return PageChecks.KEY_TOKEN_PREFIX
        + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static int checksum(Message query, byte[] token) {
    CRC32C crc = new CRC32C();
    crc.update(query.getDescriptorForType().getName().getBytes(StandardCharsets.UTF_8));
    crc.update(query.toByteArray());
    crc.update(token, Integer.BYTES, token.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
