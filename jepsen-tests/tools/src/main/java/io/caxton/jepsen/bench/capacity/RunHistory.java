package io.caxton.jepsen.bench.capacity;

import static io.caxton.jepsen.bench.capacity.Checklist.verify;

import com.google.protobuf.ByteString;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.BeginEffect;
import io.caxton.v1.EffectState;
import io.caxton.v1.EndEffect;
import io.caxton.v1.Grant;
import io.caxton.v1.ListEffectsRequest;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.RecordedEffect;
import io.caxton.v1.RunItem;
import io.caxton.v1.RunResult;
import io.caxton.v1.RunsGrpc;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** What each run records before it is suspended: its effects, followed by a question. */
record RunHistory(int effects, int resultBytes) {
  static final RunHistory LARGE = new RunHistory(10, Contents.BYTES_MAX);
  private static final int REQUEST_BYTES = 1 << 20;

  int runsPerRequest() {
    return Math.min(
        CapacityCaller.BATCH_MAX / itemsPerRun(), REQUEST_BYTES / (effects * resultBytes));
  }

  /** Returns the id of each run's question. */
  List<String> record(CapacityCaller caller, List<Grant> grants, ToIntFunction<Grant> numbers) {
    AdvanceRunsRequest.Builder request = AdvanceRunsRequest.newBuilder();
    for (Grant grant : grants) {
      int number = numbers.applyAsInt(grant);
      RunItem.Builder item =
          RunItem.newBuilder().setTaskId(grant.getTaskId()).setFence(grant.getFence()).setToken(1);
      for (int i = 0; i < effects; i++) {
        request.addItems(item.setKey("reply-" + i).setBegin(BeginEffect.newBuilder().setNumber(1)));
        request.addItems(
            item.setEnd(
                EndEffect.newBuilder()
                    .setNumber(1)
                    .setState(EffectState.EFFECT_STATE_DONE)
                    .setResult(result(number, i))));
      }
      request.addItems(
          item.setKey("approval").setAsk(NewQuestion.newBuilder().setText("Continue?")));
    }
    List<RunResult> results =
        caller.write(RunsGrpc.getAdvanceRunsMethod(), request.build()).getResultsList();
    results.forEach(
        result -> verify(!result.hasRefusal(), "a run's step was rejected: %s", result));
    return IntStream.rangeClosed(1, grants.size())
        .mapToObj(i -> results.get(i * itemsPerRun() - 1).getChildId())
        .toList();
  }

  void readAndVerify(CapacityCaller caller, int number) {
    String id = Contents.id(number);
    List<RecordedEffect> recorded =
        caller
            .send(
                RunsGrpc.getListEffectsMethod(),
                ListEffectsRequest.newBuilder().setTaskId(id).build())
            .getEffectsList();
    verify(
        recorded.size() == effects,
        "task %s has %d effects instead of %d",
        id,
        recorded.size(),
        effects);
    for (int i = 0; i < effects; i++) {
      verify(
          recorded.get(i).getResult().equals(result(number, i)),
          "result %d of task %s has changed",
          i,
          id);
    }
  }

  private ByteString result(int number, int effect) {
    return Contents.of(number * effects + effect, resultBytes);
  }

  private int itemsPerRun() {
    return 2 * effects + 1;
  }
}
