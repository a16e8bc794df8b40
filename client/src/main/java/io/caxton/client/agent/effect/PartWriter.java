package io.caxton.client.agent.effect;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.v1.Part;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sends the text of a handler as it grows: one part at a time, with all that came meanwhile. */
final class PartWriter {
  private static final int PART_BYTES_MAX = 256 << 10;

  private final Consumer<Part> send;

  // Guarded by this.
  private ByteString text = ByteString.EMPTY;
  private int sentBytes;
  private int percent;
  private long seq;
  private boolean changed;
  private boolean sending;
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  PartWriter(Consumer<Part> send) {
    this.send = send;
  }

  synchronized int length() {
    return text.size();
  }

  synchronized void add(ByteString more) {
    text = text.concat(more);
    changed();
  }

  synchronized void percent(int now) {
    percent = now;
    changed();
  }

  /** Takes back what was said from here on. */
  synchronized void rewind(int length) {
    if (length < text.size()) {
      text = text.substring(0, length);
      sentBytes = Math.min(sentBytes, length);
      changed();
    }
  }

  /** Makes this the text from here on, unless it is. */
  synchronized void endWith(int from, ByteString rest) {
    if (!text.substring(from).equals(rest)) {
      rewind(from);
      add(rest);
    }
  }

  private void changed() {
    changed = true;
    if (!sending) {
      sending = true;
      sent =
          CompletableFuture.runAsync(
              () ->
                  Stream.generate(this::next)
                      .takeWhile(Optional::isPresent)
                      .map(Optional::get)
                      .forEach(send),
              Thread::startVirtualThread);
    }
  }

  private synchronized Optional<Part> next() {
    sending = changed;
    if (!changed) {
      return Optional.empty();
    }
    int from = sentBytes;
    sentBytes = Math.min(text.size(), from + PART_BYTES_MAX);
    changed = sentBytes < text.size();
    return Optional.of(
        Part.newBuilder()
            .setSeq(++seq)
            .setOffsetBytes(from)
            .setBody(text.substring(from, sentBytes))
            .setPercent(percent)
            .build());
  }

  /** Waits until the cluster has all; throws if it refused a part. */
  void flush() {
    CompletableFuture<Void> last;
    synchronized (this) {
      last = sent;
    }
    CaxtonException.join(last);
  }
}
