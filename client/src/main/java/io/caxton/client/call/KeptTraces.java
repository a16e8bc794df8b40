package io.caxton.client.call;

import com.google.protobuf.Message;
import io.caxton.client.node.Connections;
import io.caxton.client.trace.Untraced;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the traces of tasks and messages to a cluster that keeps them, and none to an older one.
 */
final class KeptTraces {
  private static final int SINCE_LEVEL = 4;
  private static final int TRACESTATE_SINCE_LEVEL = 8;
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Calls calls;
  private final Connections connections;
  private final AtomicLong askedNanos = new AtomicLong(System.nanoTime() - ASK_NANOS);

  KeptTraces(Calls calls, Connections connections) {
    this.calls = calls;
    this.connections = connections;
  }

  /** The request as the cluster knows it. */
  @SuppressWarnings("unchecked") // Of the same type.
  <Q> Q fit(Q request) {
    int level = connections.featureLevel();
    if (level >= TRACESTATE_SINCE_LEVEL || !Untraced.differs(request)) {
      return request;
    }
    Message known =
        level >= SINCE_LEVEL
            ? Untraced.withoutTracestate((Message) request)
            : Untraced.of((Message) request);
    if (!known.equals(request)) {
      askAgain();
    }
    return (Q) known;
  }

  /** The level may have risen since the leader was found. */
  private void askAgain() {
    long before = askedNanos.get();
    long now = System.nanoTime();
    if (now - before >= ASK_NANOS && askedNanos.compareAndSet(before, now)) {
      calls
          .ask(
              calls.leader(),
              ClusterGrpc.getGetNodeMethod(),
              GetNodeRequest.getDefaultInstance(),
              0)
          .thenAccept(leader -> connections.atLevel(leader.getFeatureLevel()));
    }
  }
}
