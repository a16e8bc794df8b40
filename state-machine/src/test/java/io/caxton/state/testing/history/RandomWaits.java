package io.caxton.state.testing.history;

import com.google.protobuf.ByteString;
import io.caxton.v1.Call;
import io.caxton.v1.Command;
import io.caxton.v1.Compensation;
import io.caxton.v1.ForkRunRequest;
import io.caxton.v1.JoinEntries;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.ReceiveSignal;
import io.caxton.v1.RecordStep;
import io.caxton.v1.RunItem;
import io.caxton.v1.SettleEffectRequest;
import io.caxton.v1.Signal;
import io.caxton.v1.SignalTasksRequest;
import io.caxton.v1.StartChild;
import io.caxton.v1.StartSleep;
import java.util.Random;

/** The part of a random history with steps, waits, signals and forks. */
record RandomWaits(Random random, RandomHistory history) {
  /** A call from outside about this task. */
  void fill(Command.Builder command, Call call, String taskId, String key) {
    switch (random.nextInt(5)) {
      case 0 ->
          command.setSettleEffect(
              SettleEffectRequest.newBuilder()
                  .setCall(call)
                  .setSubject(taskId)
                  .setKey(key)
                  .setRetry(true));
      case 1, 2 ->
          command.setForkRun(
              ForkRunRequest.newBuilder()
                  .setCall(call)
                  .setTaskId(taskId)
                  .setFromKey(key)
                  .setPayload(ByteString.EMPTY));
      default ->
          command.setSignalTasks(
              SignalTasksRequest.newBuilder()
                  .setCall(call)
                  .addSignals(
                      Signal.newBuilder()
                          .setTaskId(random.nextBoolean() ? taskId : history.taskId())
                          .setName("go")
                          .setId(random.nextBoolean() ? "" : key())));
    }
  }

  /** Each kind usually has its own key, so that most items are accepted. */
  RunItem.Builder item(NewTask child, NewQuestion question) {
    int kind = random.nextInt(9);
    RunItem.Builder item =
        RunItem.newBuilder().setKey(random.nextInt(5) == 0 ? key() : "k" + kind).setToken(1);
    boolean wait = random.nextInt(3) == 0;
    return switch (kind) {
      case 0 -> item.setStep(RecordStep.newBuilder().setFailure(random.nextBoolean() ? "" : "no"));
      case 1 ->
          item.setQuestion(question.toBuilder().setPermits("p".repeat(random.nextInt(2))))
              .setWait(wait);
      case 2 ->
          item.setSleep(StartSleep.newBuilder().setMillis(random.nextInt(9_000))).setWait(wait);
      case 3 ->
          item.setReceive(
                  ReceiveSignal.newBuilder().setName("go").setTimeoutMillis(random.nextInt(30_000)))
              .setWait(wait);
      case 4 ->
          item.setChild(StartChild.newBuilder().setTask(child).setDetached(random.nextBoolean()))
              .setWait(wait);
      case 5 ->
          item.setJoin(
                  JoinEntries.newBuilder()
                      .addKeys(key())
                      .addKeys(key())
                      .setAll(random.nextBoolean()))
              .setWait(true);
      case 6 -> item.setCleanup(Compensation.getDefaultInstance());
      case 7 -> item.setKey(key()).setCancel(true);
      default -> item.setKey(key()).setWait(true);
    };
  }

  private String key() {
    return "k" + random.nextInt(6);
  }
}
