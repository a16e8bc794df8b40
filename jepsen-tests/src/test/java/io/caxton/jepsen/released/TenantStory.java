package io.caxton.jepsen.released;

import com.google.protobuf.ByteString;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.Compensation;
import io.caxton.v1.CreateTokenRequest;
import io.caxton.v1.DocumentWrite;
import io.caxton.v1.FleetRole;
import io.caxton.v1.Identity;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutIdentityRequest;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordStep;
import io.caxton.v1.Release;
import io.caxton.v1.ReleaseTasksRequest;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.RunItem;
import io.caxton.v1.SetQuotaRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.WriteDocumentsRequest;
import java.time.Duration;

/** Stores documents, a quota, an identity and a run with waits. None expires for 90 years. */
final class TenantStory {
  private static final ByteString BODY = ByteString.copyFromUtf8("\"body\"");
  private static final long DISTANT_MILLIS = Duration.ofDays(90 * 365).toMillis();

  private TenantStory() {}

  static void tell(Teller teller) {
    teller.tell(
        WriteDocumentsRequest.newBuilder()
            .addWrites(DocumentWrite.newBuilder().setKey("small").setValue(BODY))
            .addWrites(
                DocumentWrite.newBuilder()
                    .setKey("large")
                    .setValue(ByteString.copyFromUtf8("x".repeat(100_000)))));
    teller.tell(SetQuotaRequest.newBuilder().setWaitingTasks(1_000));
    teller.tell(
        PutIdentityRequest.newBuilder()
            .setIdentity(
                Identity.newBuilder()
                    .setName(teller.fleet())
                    .addRoles(
                        RoleBinding.newBuilder()
                            .setFleet(teller.fleet())
                            .setRole(FleetRole.FLEET_ROLE_WORKER))));
    teller.tell(
        CreateTokenRequest.newBuilder()
            .setIdentity(teller.fleet())
            .setSecretSha256("%08x".formatted(teller.fleet().hashCode()).repeat(8)));
    waitingRun(teller);
  }

  private static void waitingRun(Teller teller) {
    teller.tell(
        SubmitTasksRequest.newBuilder()
            .addTasks(
                NewTask.newBuilder()
                    .setId("order")
                    .setQueue("orders")
                    .setPayload(BODY)
                    .setFairnessKey("acme")));
    Agent agent = teller.register("clerk", Teller.LONG_MILLIS);
    long fence = teller.claim(agent, "orders", Teller.LONG_MILLIS).getFence();
    RunItem item = RunItem.newBuilder().setTaskId("order").setFence(fence).setToken(1).build();
    teller.tell(
        AdvanceRunsRequest.newBuilder()
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addItems(
                item.toBuilder().setKey("load").setStep(RecordStep.newBuilder().setResult(BODY)))
            .addItems(
                item.toBuilder()
                    .setKey("undo")
                    .setCleanup(Compensation.newBuilder().setQueue("undo")))
            .addItems(
                item.toBuilder()
                    .setKey("pack")
                    .setChild(
                        StartChild.newBuilder().setTask(NewTask.newBuilder().setQueue("pack"))))
            .addItems(
                item.toBuilder()
                    .setKey("paid")
                    .setReceive(ReceiveSignal.newBuilder().setName("paid")))
            .addItems(
                item.toBuilder()
                    .setKey("limit")
                    .setSleep(StartSleep.newBuilder().setMillis(DISTANT_MILLIS)))
            .addItems(
                item.toBuilder()
                    .setKey("first")
                    .setJoin(JoinEntries.newBuilder().addKeys("paid").addKeys("limit"))
                    .setWait(true)));
    teller.tell(
        ReleaseTasksRequest.newBuilder()
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addReleases(Release.newBuilder().setTaskId("order").setFence(fence)));
    teller.tell(
        SignalTasksRequest.newBuilder()
            .addSignals(Signal.newBuilder().setTaskId("order").setName("note").setPayload(BODY)));
  }
}
