package io.caxton.server.training;

import com.google.protobuf.ByteString;
import io.caxton.v1.Grant;
import io.caxton.v1.Origin;
import io.caxton.v1.RecordStep;
import io.caxton.v1.ResumeRun;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import java.util.function.Function;

/** The turns of an agent loop: a step, and then a wait for a child, a signal or a timer. */
record TrainingTurns(
    Function<RunItem.Builder, RunResult> send, Runnable finishChild, Runnable signal) {
  private static final int TURNS = 9;

  /** Returns the grant under which the run ends. */
  Grant run(Grant first, String childQueue) {
    Grant grant = first;
    int seen = 0;
    for (int turn = 0; turn < TURNS; turn++) {
      RunItem held =
          RunItem.newBuilder()
              .setTaskId(grant.getTaskId())
              .setFence(grant.getFence())
              .setToken(1)
              .build();
      RunItem.Builder item = held.toBuilder().setOrigin(Origin.newBuilder().setTurn(seen + 1));
      seen =
          send.apply(
                  item.setKey("step-" + turn)
                      .setStep(
                          RecordStep.newBuilder()
                              .setTries(1)
                              .setResult(ByteString.copyFrom(new byte[8_192]))))
              .getEffect()
              .getOutcome();
      item.setKey("wait-" + turn)
          .getAwaitsBuilder()
          .setSeen(seen)
          .addKeys(item.getKey())
          .getSuspendBuilder()
          .setCached(true)
          .setPrompt(true);
      Runnable end =
          switch (turn % 3) {
            case 0 -> {
              item.getChildBuilder().getTaskBuilder().setQueue(childQueue);
              yield finishChild;
            }
            case 1 -> {
              item.getReceiveBuilder().setName("reply");
              yield signal;
            }
            default -> {
              item.getSleepBuilder().setMillis(1);
              yield () -> {};
            }
          };
      boolean suspended = send.apply(item).getOutcomes().getSuspended();
      end.run();
      if (suspended) {
        grant =
            send.apply(
                    held.toBuilder().setResume(ResumeRun.newBuilder().setClaim(true).setSeen(seen)))
                .getOutcomes()
                .getGrant();
      }
    }
    return grant;
  }
}
