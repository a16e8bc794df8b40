package io.caxton.client.agent;

import com.google.protobuf.ByteString;
import io.caxton.v1.Charge;
import io.caxton.v1.NewGroup;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.NewTask;
import io.caxton.v1.Question;
import io.caxton.v1.TaskOutcome;
import io.caxton.v1.TaskState;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The handling of one task or message through all its attempts, at whichever agent. What has an
 * outcome under a key is not done again: a later attempt is given that outcome. So a handler must
 * choose the same keys each time, of 1 to 100 characters and each once.
 *
 * <p>When every thread waits, the operations throw {@link Suspended}, unless a {@code Worker} keeps
 * the handler in memory. The handler runs again when it can continue, which uses no attempt. Any
 * thread may call a run, and every pass receives the outcomes of effects in the same order.
 *
 * <p>{@code io.caxton.client.durable.DurableRun} adds typed values, steps, sleeps, signals and
 * races.
 */
public interface Run {
  /**
   * Records the intent, makes the call, records its result: at most 1 MiB unless the client has a
   * store.
   *
   * @throws EffectFailed if the call threw as often as the policy allows, now or in an earlier
   *     attempt
   * @throws EffectUnknown if the call may have happened; the attempt then fails even if this is
   *     caught
   */
  ByteString effect(String key, EffectPolicy policy, EffectCall<ByteString> call);

  /** With {@link EffectPolicy#REPEAT}. */
  default ByteString effect(String key, EffectCall<ByteString> call) {
    return effect(key, EffectPolicy.REPEAT, call);
  }

  /** For a call that gives text. */
  default String textEffect(String key, EffectPolicy policy, EffectCall<String> call) {
    return effect(
            key,
            policy,
            effect -> ByteString.copyFromUtf8(Objects.requireNonNullElse(call.call(effect), "")))
        .toStringUtf8();
  }

  /**
   * Runs the effect concurrently. The handler, or the enclosing effect, does not complete until it
   * has finished.
   */
  CompletableFuture<ByteString> effectAsync(
      String key, EffectPolicy policy, EffectCall<ByteString> call);

  /** Gives the question once it is answered, or has expired and has its default. */
  Question ask(String key, NewQuestion question);

  /** Submits the tasks; gives their outcomes in the same order once the group is decided. */
  List<TaskOutcome> delegate(String key, NewGroup group);

  /**
   * Hands out one task and gives its result.
   *
   * @throws FinalFailure if it does not complete
   */
  default ByteString delegate(String key, NewTask task) {
    TaskOutcome outcome = delegate(key, NewGroup.newBuilder().addTasks(task).build()).getFirst();
    if (outcome.getState() != TaskState.TASK_STATE_COMPLETED) {
      throw new FinalFailure(
          "task " + outcome.getTaskId() + " is " + outcome.getState() + " " + outcome.getFailure());
    }
    return outcome.getResult();
  }

  /** Of a task: adds to the text that readers follow. A replay continues that text. */
  void say(String part);

  /** Of a task: tells readers how far it is, 0 to 100. */
  void percent(int percent);

  /** Of a task: what this attempt has used of its charges; else all of them count. */
  void spent(Charge... used);
}
