package io.caxton.state.check;

import com.google.protobuf.Message;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.CommitRequest;
import io.caxton.v1.CompleteTasksRequest;
import io.caxton.v1.Completion;
import io.caxton.v1.Refusal;
import java.util.List;
import java.util.Optional;

/** The size limits of task and effect results. */
public final class ResultLimits {
  public static final int BYTES_MAX = 1 << 20;

  private static final int TASK_ON_HEAP_BYTES_MAX = 64 << 10;
  private static final int EFFECT_ON_HEAP_BYTES_MAX = 256 << 10;

  private ResultLimits() {}

  /**
   * Checks the lower limits that apply below feature level 9. Steps that were buffered during a
   * network partition are exempt, because rejecting one would block all later steps.
   */
  public static Optional<Refusal> checkOnHeap(Message request) {
    Checks checks = new Checks();
    switch (request) {
      case CompleteTasksRequest complete -> completions(checks, complete.getCompletionsList());
      case CommitRequest commit -> completions(checks, commit.getCompletionsList());
      case AdvanceRunsRequest advance -> {
        for (int i = 0; i < advance.getItemsCount(); i++) {
          checks.bytesMax(
              Path.ROOT.in("items", i).in("end"),
              "result",
              advance.getItems(i).getEnd().getResult().size(),
              EFFECT_ON_HEAP_BYTES_MAX);
        }
      }
      default -> {}
    }
    return checks.refusal();
  }

  private static void completions(Checks checks, List<Completion> completions) {
    for (int i = 0; i < completions.size(); i++) {
      checks.bytesMax(
          Path.ROOT.in("completions", i),
          "result",
          completions.get(i).getResult().size(),
          TASK_ON_HEAP_BYTES_MAX);
    }
  }
}
