package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import com.google.protobuf.Message;
import io.caxton.jepsen.client.RawAnswer;
import io.caxton.jepsen.client.RawCall;
import io.caxton.jepsen.client.RawNode;
import io.caxton.jepsen.client.Stubborn;
import io.caxton.v1.AgentsGrpc;
import io.caxton.v1.Call;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.Renewal;
import io.caxton.v1.SessionsGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Makes one thread's gRPC calls as the benchmark's agent, and retries them in its own session. */
final class CapacityCaller {
  static final String AGENT = "capacity";
  static final int BATCH_MAX = 1_000;
  static final int WAIT_MILLIS = 30_000;
  private static final Duration TRY = Duration.ofMillis(2L * WAIT_MILLIS);
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int WRITES_PER_RENEWAL = 1_000;

  private final Stubborn cluster;
  private final long epoch;
  private final long session;
  private long sequence;

  CapacityCaller(List<RawNode> nodes, long epoch) {
    cluster = new Stubborn(nodes, new Random(1), TRY);
    this.epoch = epoch;
    session =
        send(SessionsGrpc.getOpenSessionMethod(), OpenSessionRequest.getDefaultInstance())
            .getSessionId();
  }

  /** Sends the request unchanged. */
  @SuppressWarnings("unchecked") // The method determines the type of its response.
  <Q extends Message, R extends Message> R send(MethodDescriptor<Q, R> method, Q request) {
    RawAnswer answer = cluster.send(new RawCall<>(method, request), PATIENCE).answer();
    answer
        .error()
        .ifPresent(
            error ->
                verify(
                    false,
                    "%s failed with %s: %s",
                    method.getBareMethodName(),
                    error.reason(),
                    error.message()));
    return (R) answer.response().orElseThrow();
  }

  /** Adds the session and, if the request has an epoch field, the agent. */
  @SuppressWarnings("unchecked") // A message's builder builds the same type.
  <Q extends Message, R extends Message> R write(MethodDescriptor<Q, R> method, Q request) {
    var type = request.getDescriptorForType();
    Message.Builder filled = request.toBuilder();
    sequence++;
    filled.setField(
        type.findFieldByName("call"),
        Call.newBuilder()
            .setSessionId(session)
            .setSequence(sequence)
            .setFirstOpen(sequence)
            .build());
    if (type.findFieldByName("epoch") != null) {
      filled.setField(type.findFieldByName("agent_id"), AGENT);
      filled.setField(type.findFieldByName("epoch"), epoch);
    }
    R response = send(method, (Q) filled.build());
    if (sequence % WRITES_PER_RENEWAL == 0) {
      renewAgent();
    }
    return response;
  }

  void renewAgent() {
    write(
        AgentsGrpc.getRenewAgentsMethod(),
        RenewAgentsRequest.newBuilder()
            .addRenewals(Renewal.newBuilder().setAgentId(AGENT).setEpoch(epoch))
            .build());
  }
}
