package io.caxton.state.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.state.table.Keyed;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.Reply;
import io.caxton.v1.RunItem;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a fork reuses, and when it is rejected. */
class ForkRunTest extends RunFixture {
  @Test
  void shouldReuseEarlierEntriesWhoseScopeIsNamedLikeTheKey() {
    send(step("items/pay", ""));
    send(sleep("items", 0).setWait(true));
    kill(grant);
    fork("t", "items");
    assertThat(resumes()).isTrue();
    assertThat(history()).extracting(RecordedEffect::getKey).containsExactly("items/pay");
  }

  @Test
  void shouldReuseExactlyWhatThePreviewLists() {
    send(step("load", "order"));
    RunItem.Builder ask =
        item("ok").setAsk(NewQuestion.newBuilder().setText("?").setPermits("pay"));
    answer(send(ask).getChildId());
    RunItem.Builder delegate =
        item("g")
            .setDelegate(NewGroup.newBuilder().addTasks(NewTask.newBuilder().setQueue("children")));
    send(delegate);
    replica.completeOne(agent, grantChild());
    send(item("release").setCleanup(Compensation.getDefaultInstance()));
    send(step("draft/inner", ""));
    send(step("draft", "text"));
    send(step("send", ""));
    replica.completeOne(agent, grant);
    List<String> reused =
        ForkPlan.of(fleet(), replica.task("t"), "draft")
            .preview(Keyed.START)
            .map(Keyed::item)
            .filter(RecordedEffect::getReused)
            .map(RecordedEffect::getKey)
            .toList();
    assertThat(fork("t", "draft").getForkRun().getCreated()).isTrue();
    replica.pass(3_600_000);
    replica.pass(1_000);
    assertThat(resumes()).isTrue();
    assertThat(history())
        .extracting(RecordedEffect::getKey)
        .containsExactly("load", "ok", "g", "g/0")
        .isEqualTo(reused);
    assertThat(result("load")).isEqualTo("order");
    assertThat(send(ask).getWaitsFor() + send(delegate).getWaitsFor()).isEmpty();
    assertThat(fork("t", "draft").getForkRun())
        .matches(again -> again.getTaskId().equals("fork") && !again.getCreated());
    assertThat(fork("t", "load").getRefusal().getReason()).isEqualTo(ErrorReason.ALREADY_EXISTS);
  }

  @Test
  void shouldRunAnEnclosingEffectAgain() {
    send(item("outer").setBegin(BeginEffect.newBuilder().setNumber(1)));
    send(step("outer/a", ""));
    send(step("outer/b", ""));
    send(
        item("outer")
            .setEnd(EndEffect.newBuilder().setNumber(1).setState(EffectState.EFFECT_STATE_DONE)));
    kill(grant);
    fork("t", "outer/b");
    assertThat(resumes()).isTrue();
    assertThat(history()).extracting(RecordedEffect::getKey).containsExactly("outer/a");
  }

  @Test
  void shouldRejectAnUnfinishedTaskAnUnknownKeyAndALostInput() {
    assertThat(fork("t", "").getRefusal().getReason()).isEqualTo(ErrorReason.IN_USE);
    replica.submit(NewTask.newBuilder().setId("u").setPayload(ByteString.copyFromUtf8("input")));
    assertThat(resumes()).isTrue();
    send(step("load", ""));
    replica.completeOne(agent, grant);
    assertThat(fork("u", "laod").getRefusal().getField()).isEqualTo("from_key");
    assertThat(fork("u", "load").getRefusal().getField()).isEqualTo("payload");
  }

  private Reply fork(String taskId, String key) {
    return replica.reply(
        Command.newBuilder()
            .setForkRun(
                ForkRunRequest.newBuilder()
                    .setTaskId(taskId)
                    .setFromKey(key)
                    .setNewTaskId("fork")));
  }
}
