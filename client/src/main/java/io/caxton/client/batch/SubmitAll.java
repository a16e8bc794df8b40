package io.caxton.client.batch;

import io.caxton.client.call.Calls;
import io.caxton.client.call.FutureAnswer;
import io.caxton.client.failure.CallFailure;
import io.caxton.client.node.ClientConfig;
import io.caxton.v1.NewTask;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.TasksGrpc;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A list of any length in as few calls as the server's bounds allow: one after the other, so that
 * the tasks are stored in the list's order, and none after a call that failed.
 */
public final class SubmitAll {
  /** What stands around the tasks: session, fleet, tags. */
  private static final int REQUEST_BYTES = 512;

  /** Of each task: tag and length. */
  private static final int ITEM_BYTES = 5;

  private static final String FIELD = "tasks[";

  private final Calls calls;
  private final String fleet;
  private final List<NewTask> tasks;

  public SubmitAll(Calls calls, String fleet, List<NewTask> tasks) {
    this.calls = calls;
    this.fleet = fleet;
    this.tasks = List.copyOf(tasks);
  }

  public CompletableFuture<SubmitTasksResponse> run() {
    int end = end(0);
    CompletableFuture<SubmitTasksResponse> first = call(0, end);
    return end == tasks.size() ? first : first.thenCompose(response -> rest(response, end));
  }

  private CompletableFuture<SubmitTasksResponse> rest(SubmitTasksResponse sofar, int from) {
    if (from == tasks.size()) {
      return CompletableFuture.completedFuture(sofar);
    }
    int end = end(from);
    return call(from, end).thenCompose(response -> rest(joined(sofar, response), end));
  }

  /** Before which task a call that begins at {@code from} is full. One task always goes. */
  private int end(int from) {
    long bytes = REQUEST_BYTES;
    int end = from;
    while (end < tasks.size() && end - from < ClientConfig.ITEMS_MAX) {
      bytes += tasks.get(end).getSerializedSize() + ITEM_BYTES;
      if (bytes > ClientConfig.CALL_BYTES_MAX && end > from) {
        break;
      }
      end++;
    }
    return end;
  }

  private CompletableFuture<SubmitTasksResponse> call(int from, int end) {
    List<NewTask> part = tasks.subList(from, end);
    Part answer = new Part(from);
    calls.mutate(
        TasksGrpc.getSubmitTasksMethod(),
        call ->
            SubmitTasksRequest.newBuilder().setCall(call).setFleet(fleet).addAllTasks(part).build(),
        0,
        answer);
    return answer;
  }

  private final class Part extends FutureAnswer<SubmitTasksResponse> {
    private final int from;

    Part(int from) {
      super(calls);
      this.from = from;
    }

    @Override
    public void failed(CallFailure failure) {
      super.failed(from == 0 ? failure : after(from, failure));
    }
  }

  /** All results; the later position, which includes the earlier. */
  private static SubmitTasksResponse joined(SubmitTasksResponse sofar, SubmitTasksResponse next) {
    boolean replayed = sofar.getApplied().getReplayed() || next.getApplied().getReplayed();
    return sofar.toBuilder()
        .setApplied(next.getApplied().toBuilder().setReplayed(replayed))
        .addAllResults(next.getResultsList())
        .build();
  }

  /** Never definite: of the list as a whole something was done. */
  private CallFailure after(int done, CallFailure last) {
    List<CallFailure.Violation> violations = new ArrayList<>();
    for (CallFailure.Violation violation : last.violations()) {
      violations.add(
          new CallFailure.Violation(inList(violation.field(), done), violation.description()));
    }
    Map<String, String> details = new LinkedHashMap<>(last.details());
    details.put("answered", Integer.toString(done));
    return new CallFailure(
        last.cause(),
        last.reason(),
        false,
        "the first "
            + done
            + " of "
            + tasks.size()
            + " tasks got a response, but the next request failed: "
            + last.message(),
        last.retryMillis(),
        violations,
        details);
  }

  /** The server counts from the start of its call. */
  private static String inList(String field, int from) {
    int end = field.indexOf(']');
    if (!field.startsWith(FIELD) || end < 0) {
      return field;
    }
    int index = Integer.parseInt(field.substring(FIELD.length(), end));
    return FIELD + (from + index) + field.substring(end);
  }
}
