package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.v1.Part;
import java.util.Arrays;

/** Turns output parts, which every replay rewrites from the start, into new text. */
final class OutputFollower {
  private final OutputListener listener;
  private ByteString text = ByteString.EMPTY;
  private int deliveredBytes;
  private int endBytes;

  OutputFollower(OutputListener listener) {
    this.listener = listener;
  }

  void accept(Part part) {
    int offset = Math.toIntExact(part.getOffsetBytes());
    ByteString body = part.getBody();
    endBytes = offset + body.size();
    byte[] known = text.substring(offset, Math.min(text.size(), endBytes)).toByteArray();
    int same = Arrays.mismatch(known, body.toByteArray());
    if (same < 0) {
      return;
    }
    text = text.substring(0, offset).concat(body);
    rewind(offset + same);
    int end = characterBoundary(deliveredBytes, endBytes);
    if (end > deliveredBytes) {
      listener.onText(text.substring(deliveredBytes, end).toStringUtf8());
      deliveredBytes = end;
    }
  }

  void ended() {
    rewind(endBytes);
  }

  private void rewind(int bytes) {
    if (bytes < deliveredBytes) {
      deliveredBytes = characterBoundary(0, bytes);
      listener.onRewind(text.substring(0, deliveredBytes).toStringUtf8());
    }
  }

  /** A part can end inside a UTF-8 character, which has at most four bytes. */
  private int characterBoundary(int from, int to) {
    for (int end = to; end >= Math.max(from, to - 3); end--) {
      if (text.substring(from, end).isValidUtf8()) {
        return end;
      }
    }
    return to;
  }
}
