package io.caxton.jepsen.released;

import com.google.protobuf.ByteString;
import io.caxton.client.run.Budgets;
import io.caxton.client.value.Fields;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.Agent;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.DeclareValueRequest;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutBudgetRequest;
import io.caxton.v1.RunItem;
import io.caxton.v1.SubmitGroupRequest;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.UpdateValuesRequest;

/**
 * Stores a suspended run, a budget, a group, a shared value and a backlog that is kept on disk.
 * Nothing here expires with wall-clock time, because tests open the data years later.
 */
final class RunStory {
  static final String GROUP = "group";

  private RunStory() {}

  static void tell(Teller teller) {
    suspendedRun(teller);
    teller.tell(
        SubmitGroupRequest.newBuilder()
            .setGroupId(GROUP)
            .setGroup(NewGroup.newBuilder().addTasks(NewTask.newBuilder().setQueue("members"))));
    teller.tell(
        DeclareValueRequest.newBuilder()
            .setName("stock")
            .addFields(Fields.counter("sold"))
            .addFields(Fields.set("tags"))
            .addFields(Fields.list("notes")));
    teller.tell(
        UpdateValuesRequest.newBuilder()
            .setWriter("teller")
            .setNumber(1)
            .addUpdates(
                Fields.update(
                    "stock",
                    Fields.add("sold", 3),
                    Fields.insert("tags", "new"),
                    Fields.append("notes", "first"))));
  }

  static void backlog(Teller teller) {
    for (int batch = 0; batch < 24; batch++) {
      SubmitTasksRequest.Builder request = SubmitTasksRequest.newBuilder();
      for (int i = 0; i < 500; i++) {
        request.addTasks(NewTask.newBuilder().setQueue("backlog").setId(batch + "-" + i));
      }
      teller.tell(request);
    }
  }

  private static void suspendedRun(Teller teller) {
    teller.tell(PutBudgetRequest.newBuilder().setLimit(Budgets.charge("acme", "tokens", 1_000)));
    teller.tell(
        SubmitTasksRequest.newBuilder()
            .addTasks(
                NewTask.newBuilder()
                    .setId("refund")
                    .setQueue("refunds")
                    .addCharges(Budgets.charge("acme", "tokens", 10))));
    Agent agent = teller.register("clerk", Teller.LONG_MILLIS);
    RunItem item =
        RunItem.newBuilder()
            .setTaskId("refund")
            .setFence(teller.claim(agent, "refunds", Teller.LONG_MILLIS).getFence())
            .setToken(1)
            .setKey("look-up")
            .build();
    teller.tell(
        AdvanceRunsRequest.newBuilder()
            .setAgentId(agent.getId())
            .setEpoch(agent.getEpoch())
            .addItems(item.toBuilder().setBegin(BeginEffect.newBuilder().setNumber(1)))
            .addItems(
                item.toBuilder()
                    .setEnd(
                        EndEffect.newBuilder()
                            .setNumber(1)
                            .setState(EffectState.EFFECT_STATE_DONE)
                            .setResult(ByteString.copyFromUtf8("order 17"))))
            .addItems(
                item.toBuilder()
                    .setKey("approval")
                    .setAsk(
                        NewQuestion.newBuilder().setText("Refund order 17?").setTo("support"))));
  }
}
