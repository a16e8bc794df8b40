package io.caxton.jepsen;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.caxton.client.AgentEpoch;
import io.caxton.client.CaxtonClient;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Call;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.FailTasksRequest;
import io.caxton.v1.Failure;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.SessionsGrpc;
import io.caxton.v1.TasksGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Records the dead task "t", with a failed step and an unknown effect, without an SDK's handler.
 */
final class FailedRun {
  private static final String RECORD =
      """
      {"type":"HttpError","message":"%s","status":429,"traceback":"<img src=x>\\n\\tat quote\\u001b[2J"}
      """
          .formatted("busy ".repeat(100));

  private FailedRun() {}

  static void record(CaxtonClient client, String address) {
    client.tasks().submit(NewTask.newBuilder().setId("t").build()).join();
    AgentEpoch agent =
        AgentEpoch.of(
            client
                .agents()
                .register(
                    RegisterAgentRequest.newBuilder()
                        .setAgentId("raw")
                        .setLeaseMillis(600_000)
                        .build())
                .join());
    long fence =
        Ask.claim(client.tasks().of(agent), "default", 1, Duration.ofMinutes(5), Ask.WAIT)
            .getFirst()
            .getFence();
    var recorder = client.runs().recorder("raw", agent.epoch());
    Stream.of(
            RunItem.newBuilder()
                .setKey("quote")
                .setStep(
                    RecordStep.newBuilder().setFailure("busy").setResult(copyFromUtf8(RECORD))),
            RunItem.newBuilder().setKey("pay").setBegin(BeginEffect.newBuilder().setNumber(1)),
            RunItem.newBuilder()
                .setKey("pay")
                .setEnd(
                    EndEffect.newBuilder()
                        .setNumber(1)
                        .setState(EffectState.EFFECT_STATE_UNKNOWN)
                        .setFailure("unusable")
                        .setResult(copyFromUtf8("receipt-88"))))
        .forEach(
            item -> recorder.apply(item.setTaskId("t").setFence(fence).setToken(1).build()).join());
    ManagedChannel channel = ManagedChannelBuilder.forTarget(address).usePlaintext().build();
    try {
      long session =
          SessionsGrpc.newBlockingStub(channel)
              .openSession(OpenSessionRequest.getDefaultInstance())
              .getSessionId();
      TasksGrpc.newBlockingStub(channel)
          .failTasks(
              FailTasksRequest.newBuilder()
                  .setCall(Call.newBuilder().setSessionId(session).setSequence(1).setFirstOpen(1))
                  .setFleet(client.fleet().name())
                  .setAgentId("raw")
                  .setEpoch(agent.epoch())
                  .addFailures(
                      Failure.newBuilder()
                          .setTaskId("t")
                          .setFence(fence)
                          .setFinal(true)
                          .setMessage("no price")
                          .setTraceback("shop.py, line 7\nKeyError: 'price'"))
                  .build());
    } finally {
      channel.shutdownNow();
    }
  }
}
