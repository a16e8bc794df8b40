package io.caxton.server.read;

import com.google.protobuf.ByteString;
import io.caxton.state.body.BodyReader;
import io.caxton.state.body.BodyVisitor;
import io.caxton.state.body.DamagedBodyException;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bodies of this node, and in the place of those that are damaged on its disk the same of
 * another node: one flipped bit must neither cost an agent its checkpoint nor hold up its messages.
 */
public final class WholeBodies implements BodyReader {
  private static final Logger LOG = LoggerFactory.getLogger(WholeBodies.class);

  /** The other nodes. */
  public interface Others {
    /** Some of them, from the first on without a gap; empty if no other node has that one whole. */
    List<ByteString> read(long streamId, long fromSeq, long toSeq);
  }

  private final Supplier<BodyReader> own;
  private final Others others;

  public WholeBodies(Supplier<BodyReader> own, Others others) {
    this.own = own;
    this.others = others;
  }

  @Override
  public long read(long streamId, long fromSeq, long toSeq, BodyVisitor visitor)
      throws DamagedBodyException {
    Progress progress = new Progress(fromSeq, visitor);
    while (progress.wantsMore && progress.nextSeq <= toSeq) {
      try {
        return own.get().read(streamId, progress.nextSeq, toSeq, progress);
      } catch (DamagedBodyException damaged) {
        List<ByteString> whole = others.read(streamId, progress.nextSeq, toSeq);
        if (whole.isEmpty()) {
          throw damaged;
        }
        LOG.warn(
            "read {} stored items from another node because the local copies are corrupt;"
                + " replace this node's disk: {}",
            whole.size(),
            damaged.getMessage());
        progress.take(whole);
      }
    }
    return progress.nextSeq;
  }

  private static final class Progress implements BodyVisitor {
    private final BodyVisitor visitor;
    private long nextSeq;
    private boolean wantsMore = true;

    Progress(long nextSeq, BodyVisitor visitor) {
      this.nextSeq = nextSeq;
      this.visitor = visitor;
    }

    @Override
    public boolean body(long seq, byte[] array, int offset, int length) {
      nextSeq = seq + 1;
      wantsMore = visitor.body(seq, array, offset, length);
      return wantsMore;
    }

    void take(List<ByteString> bodies) {
      for (int i = 0; i < bodies.size() && wantsMore; i++) {
        byte[] body = bodies.get(i).toByteArray();
        body(nextSeq, body, 0, body.length);
      }
    }
  }
}
