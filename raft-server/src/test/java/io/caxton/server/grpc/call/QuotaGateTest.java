package io.caxton.server.grpc.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.caxton.state.StateMachine;
import io.caxton.state.limit.Limits;
import io.caxton.state.result.Result;
import io.caxton.state.result.ResultSink;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.GetRunRequest;
import io.caxton.v1.ListTasksRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.Quota;
import io.caxton.v1.Record;
import io.caxton.v1.RenewAgentsRequest;
import io.caxton.v1.SubmitTasksRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuotaGateTest {
  private final StateMachine machine = new StateMachine(Limits.BUILT_IN);
  private final AtomicLong nanos = new AtomicLong();
  private final List<Command> proposed = new ArrayList<>();
  private final CompletableFuture<Result> applied = new CompletableFuture<>();
  private final Quota quota =
      Quota.newBuilder().setRequestsPerSecond(2).setStoredBytes(10_000).build();
  private final QuotaGate gate =
      new QuotaGate(
          () -> Map.of("default", quota),
          machine::freeze,
          () -> CompletableFuture.completedFuture(machine.freeze()),
          nanos::get);

  private void apply(Command command) {
    machine.apply(
        Record.newBuilder().setVersion(1).setTick(1).addCommands(command).build(), ResultSink.NONE);
  }

  private boolean admits(Command command) {
    return !gate.admitWrite(
            command,
            stamped -> {
              proposed.add(stamped);
              return applied;
            })
        .isCompletedExceptionally();
  }

  private Command submit(long sequence, String id) {
    return Command.newBuilder()
        .setSubmitTasks(
            SubmitTasksRequest.newBuilder()
                .setCall(
                    Call.newBuilder()
                        .setSessionId(machine.freeze().header().getLastSessionId())
                        .setSequence(sequence)
                        .setFirstOpen(1))
                .addTasks(
                    NewTask.newBuilder()
                        .setId(id)
                        .setPayload(ByteString.copyFrom(new byte[1_000]))))
        .build();
  }

  @BeforeEach
  void useUpTheRate() {
    apply(Command.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()).build());
    assertThat(List.of(submit(1, ""), submit(2, "known"))).allMatch(this::admits);
  }

  @Test
  void shouldLimitNewWorkAndQueriesOfOneFleet() {
    assertThat(admits(submit(3, ""))).isFalse();
    assertThatThrownBy(() -> gate.admitRead(ListTasksRequest.getDefaultInstance()))
        .hasMessageContainingAll("\"default\"", "requests_per_second", "500 ms");
    gate.admitRead(ListTasksRequest.newBuilder().setFleet("other").build());
    gate.admitRead(GetRunRequest.getDefaultInstance());
    assertThat(
            admits(
                Command.newBuilder()
                    .setRenewAgents(RenewAgentsRequest.getDefaultInstance())
                    .build()))
        .isTrue();
    nanos.addAndGet(500_000_000);
    assertThat(admits(submit(3, ""))).isTrue();
    assertThat(admits(submit(4, ""))).isFalse();
  }

  @Test
  void shouldAdmitTheRetryOfARequestThatIsInFlightOrApplied() {
    assertThat(admits(submit(1, ""))).isTrue();
    proposed.forEach(this::apply);
    applied.complete(null);
    assertThat(admits(submit(1, ""))).isTrue();
    assertThat(admits(submit(3, "known"))).isTrue();
    assertThat(admits(submit(4, "new"))).isFalse();
  }

  @Test
  void shouldCountBytesWhileTheyAreInFlight() {
    assertThat(proposed.getLast().getStoredBytes()).isBetween(1_000L, 1_200L);
    applied.complete(null);
    nanos.addAndGet(500_000_000);
    admits(submit(3, ""));
    assertThat(proposed.getLast().getStoredBytes()).isZero();
  }
}
