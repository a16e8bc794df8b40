package io.caxton.server.ratis.peer;

import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members that a drill keeps this node from hearing, for a while. Thread-safe. */
public final class Cut {
  private static final Logger LOG = LoggerFactory.getLogger(Cut.class);

  private volatile Set<String> nodeIds = Set.of();
  private volatile long untilNanos;

  public synchronized void begin(Set<String> from, long millis) {
    untilNanos = System.nanoTime() + millis * 1_000_000;
    nodeIds = from;
    LOG.warn("a failure drill partitions this node from {} for {} ms", from, millis);
  }

  boolean stops(RaftRpcRequestProto mail) {
    return !nodeIds.isEmpty()
        && System.nanoTime() - untilNanos < 0
        && nodeIds.contains(mail.getRequestorId().toStringUtf8());
  }
}
