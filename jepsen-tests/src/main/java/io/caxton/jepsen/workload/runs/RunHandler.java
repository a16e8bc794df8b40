package io.caxton.jepsen.workload.runs;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.TaskContext;
import io.caxton.client.agent.TaskHandler;
import io.caxton.client.run.Groups;
import io.caxton.jepsen.workload.Caller;
import io.caxton.jepsen.workload.Context;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.TaskOutcome;
import java.util.List;
import java.util.stream.Stream;

/** Does a task, and writes into the history what the outside world sees of it. */
record RunHandler(Context context) implements TaskHandler {
  static final int EFFECTS = 3;

  @Override
  public ByteString handle(TaskContext task) {
    if (task.queue().endsWith("paid")) {
      note("call", "budget", task.taskId());
    }
    if (!task.queue().endsWith("runs")) {
      return ByteString.EMPTY;
    }
    Run run = task.recorded();
    StringBuilder text = new StringBuilder("attempt " + task.attempt());
    run.say(text.toString());
    for (int i = 0; i < EFFECTS; i++) {
      String key = "e" + i;
      String result =
          run.textEffect(
              key,
              EffectPolicy.REPEAT,
              effect -> {
                note("call", task.taskId(), key + '/' + effect.number());
                Thread.sleep(20);
                return key + '/' + effect.number();
              });
      note("recorded", task.taskId(), result);
      run.say(result);
      text.append(result);
    }
    note(
        "heard",
        task.taskId(),
        run.ask("go", NewQuestion.newBuilder().setText("Go?").build()).getAnswer());
    List<TaskOutcome> outcomes =
        run.delegate(
            "any",
            Groups.any(
                Stream.of("sub", "never")
                    .map(
                        queue ->
                            NewTask.newBuilder()
                                .setQueue(context.prefix() + queue)
                                .setRetry(RunsWorkload.ALWAYS)
                                .build())
                    .toList()));
    note(
        "left",
        task.taskId(),
        outcomes.stream().filter(outcome -> outcome.getStateValue() == 0).count());
    return ByteString.copyFromUtf8(text.toString());
  }

  private void note(String f, String key, Object value) {
    new Caller(context).look(f, key, value, () -> value, same -> same);
  }
}
