package io.caxton.client.node;

import io.caxton.client.failure.CallFailure;
import io.caxton.client.failure.GrpcErrors;
import io.caxton.client.failure.Pauses;
import io.caxton.v1.ClusterGrpc;
import io.caxton.v1.GetNodeRequest;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeRole;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Asks every node again and again, each at its own pace, until one leads and is ready. */
final class LeaderSearch {
  /** A node that hangs must be asked again when it wakes, so an unanswered question is given up. */
  private static final long QUESTION_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Elections end well before; later the questions come less often. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * With this header, a node responds when it becomes the leader, or after this time at the latest.
   */
  private static final long LONG_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final ClientInterceptor LONG_POLL = longPollHeader();

  private final Connections connections;
  private final LeaderFinder finder;
  private final Set<Node> asked = ConcurrentHashMap.newKeySet();
  private final Set<Node> probed = ConcurrentHashMap.newKeySet();
  private long startNanos;
  private volatile boolean over;

  LeaderSearch(Connections connections, LeaderFinder finder) {
    this.connections = connections;
    this.finder = finder;
  }

  private static ClientInterceptor longPollHeader() {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("caxton-await-leadership", Metadata.ASCII_STRING_MARSHALLER), "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  void start() {
    startNanos = connections.timer().nanoTime();
    askAll();
  }

  void stop() {
    over = true;
  }

  private void askAll() {
    for (Node node : connections.nodes().all()) {
      if (asked.add(node)) {
        ask(node, false);
      }
    }
  }

  private void ask(Node node, boolean longPoll) {
    if (over || connections.closed() || finder.rejection().isPresent()) {
      return;
    }
    // A busy leader may need longer, and would never be found if every answer came too late.
    long searchedNanos = connections.timer().nanoTime() - startNanos;
    long waitNanos =
        Math.clamp(2 * searchedNanos, QUESTION_NANOS, 4 * QUESTION_NANOS)
            + (longPoll ? LONG_POLL_NANOS : 0);
    if ((node.mayBeBalancer() || (searchedNanos > 4 * QUESTION_NANOS && node.isStillConnecting()))
        && probed.add(node)) {
      new BalancerProbe(connections, node, () -> over || finder.rejection().isPresent())
          .schedule(0);
    }
    CallOptions options =
        CallOptions.DEFAULT.withDeadline(connections.timer().deadlineAfter(waitNanos));
    ClientCalls.asyncUnaryCall(
        (longPoll ? ClientInterceptors.intercept(node.channel(), LONG_POLL) : node.channel())
            .newCall(ClusterGrpc.getGetNodeMethod(), options),
        GetNodeRequest.getDefaultInstance(),
        new Question(node));
  }

  private void askAgain(Node node, boolean responded) {
    // Others may have been discovered meanwhile.
    askAll();
    boolean patient = connections.timer().nanoTime() - startNanos > PATIENCE_NANOS;
    connections.later(
        patient || !responded ? Pauses.longNanos() : Pauses.shortNanos(),
        () -> ask(node, responded));
  }

  private final class Question implements StreamObserver<GetNodeResponse> {
    private final Node node;

    Question(Node node) {
      this.node = node;
    }

    @Override
    public void onNext(GetNodeResponse answer) {
      node.heard();
      node.described = answer;
      if (over) {
        return;
      }
      if (!connections.guard().admits(node.address(), answer)) {
        finder.notApart(node);
        if (connections.guard().isForeign(node.address())) {
          // Members that were never configured can show that the chosen cluster still runs.
          connections.guard().ownAddresses().forEach(connections.nodes()::at);
          // A stale DNS record may have led to the other cluster.
          connections.later(0, node::resolveAgain);
        }
        return;
      }
      finder.described(LeaderSearch.this, node, answer);
      if (answer.getRole() == NodeRole.NODE_ROLE_LEADER && answer.getReady()) {
        connections.atLevel(answer.getFeatureLevel());
        finder.found(LeaderSearch.this, node, answer.getTerm());
      } else if (!answer.getLeaderClientAddress().isEmpty()) {
        Node leader = connections.nodes().at(answer.getLeaderClientAddress());
        if (leader == node && answer.getRole() != NodeRole.NODE_ROLE_LEADER) {
          // A stale DNS record for the leader's name led to this other node.
          connections.later(0, node::resolveAgain);
        }
        askAll();
      }
    }

    @Override
    public void onError(Throwable error) {
      if (over) {
        return;
      }
      if (GrpcErrors.failure(error, true).cause() == CallFailure.Cause.TIMEOUT) {
        connections.guard().silent(node.address());
      } else {
        connections.guard().down(node.address());
      }
      finder.notApart(node);
      askAgain(node, false);
    }

    @Override
    public void onCompleted() {
      askAgain(node, true);
    }
  }
}
