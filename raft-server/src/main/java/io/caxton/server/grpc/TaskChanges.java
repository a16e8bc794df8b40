package io.caxton.server.grpc;

import com.google.protobuf.ByteString;
import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.grpc.call.Writes;
import io.caxton.server.read.PinnedLists;
import io.caxton.server.read.Scan;
import io.caxton.state.Fingerprint;
import io.caxton.state.check.Checks;
import io.caxton.state.check.CommonChecks;
import io.caxton.state.deadletter.ChangeableTasks;
import io.caxton.state.feed.Feed;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.frame.Priority;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.run.ErasurePlan;
import io.caxton.state.run.RepairPreviews;
import io.caxton.state.table.Keyed;
import io.caxton.state.view.State;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.ChangeTasksResponse;
import io.caxton.v1.ChangedTasks;
import io.caxton.v1.Command;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.Task;
import io.caxton.v1.TaskChange;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Changes the tasks that meet a filter: finds them once, as a list does, and proposes the tasks of
 * one page a call. So however many there are, no command is long.
 */
final class TaskChanges {
  private final Reads reads;
  private final Writes writes;
  private final Erasures erasures;

  TaskChanges(Reads reads, Writes writes) {
    this.reads = reads;
    this.writes = writes;
    erasures = new Erasures(reads, writes);
  }

  void change(ChangeTasksRequest request, StreamObserver<ChangeTasksResponse> call) {
    CompletableFuture<Void> gone = UnaryReplies.gone(call);
    String identity = Principal.current().name();
    UnaryReplies.send(
        call,
        () -> {
          Reads.check(request);
          writes.requireLeader();
          return request.getChange() == TaskChange.TASK_CHANGE_ERASE
              ? erasures.page(request, identity, (part, left) -> page(part, identity, left), gone)
              : page(request, identity, gone);
        });
  }

  private CompletableFuture<ChangeTasksResponse> page(
      ChangeTasksRequest request, String identity, CompletableFuture<Void> gone) {
    if (!request.hasCall() || request.getPreview()) {
      return findAndChange(request, identity, gone);
    }
    Checks checks = new Checks();
    CommonChecks.call(checks, request.getCall());
    RefusedException.throwIf(checks.refusal());
    // A repeat must not depend on its page, which may have expired since.
    return reads
        .state(ReadOptions.getDefaultInstance())
        .thenCompose(
            state ->
                state.hasOutcome(request.getCall(), identity)
                    ? propose(
                        request, identity, List.of(), ChangeTasksResponse.getDefaultInstance())
                    : findAndChange(request, identity, gone));
  }

  private CompletableFuture<ChangeTasksResponse> findAndChange(
      ChangeTasksRequest request, String identity, CompletableFuture<Void> gone) {
    return reads
        .streamPage(
            request.toBuilder().clearPage().clearCall().build(),
            request.getPage(),
            ReadOptions.getDefaultInstance(),
            new Found(request),
            (PinnedLists.Slice<Task> slice) -> slice,
            gone)
        .thenCompose(slice -> change(request, identity, slice));
  }

  /** A redrive copies whole tasks, so their payloads count towards the size of its page. */
  private record Found(ChangeTasksRequest request) implements Scan<Task> {
    @Override
    public Stream<Keyed<Task>> after(State state, ByteString key) {
      RootFilter.check(state, request.getFleet(), request.getFilter());
      Stream<Keyed<Task>> tasks = ChangeableTasks.list(state, request, key);
      if (request.getPreview()
          && priority(request.getChange()) == Priority.NEW_WORK
          && state.header().getFeatureLevel() >= FeatureLevel.SAFEGUARDS) {
        RepairPreviews previews =
            new RepairPreviews(state.fleet(request.getFleet()), request.getRetryKeysList());
        return tasks.map(
            row ->
                row.map(task -> Feed.strip(task).toBuilder().setRepair(previews.of(task)).build()));
      }
      if (request.getPreview()) {
        return tasks.map(row -> row.map(Feed::strip));
      }
      FleetView fleet = state.fleet(request.getFleet());
      return request.getChange() == TaskChange.TASK_CHANGE_REDRIVE
          ? tasks.map(row -> row.map(task -> TaskContent.whole(fleet, task)))
          : tasks;
    }

    @Override
    public int total(State state) {
      return (int) Math.min(Integer.MAX_VALUE, ChangeableTasks.count(state, request));
    }
  }

  private CompletableFuture<ChangeTasksResponse> change(
      ChangeTasksRequest request, String identity, PinnedLists.Slice<Task> slice) {
    ChangeTasksResponse.Builder response =
        ChangeTasksResponse.newBuilder()
            .setInfo(slice.info())
            .setMatching(slice.total())
            .setNextPageToken(slice.nextToken());
    if (request.getPreview() || (slice.items().isEmpty() && !request.hasCall())) {
      return CompletableFuture.completedFuture(response.addAllTasks(slice.items()).build());
    }
    return propose(request, identity, slice.items(), response.build());
  }

  private CompletableFuture<ChangeTasksResponse> propose(
      ChangeTasksRequest request, String identity, List<Task> tasks, ChangeTasksResponse page) {
    ChangeFoundTasks.Builder found =
        ChangeFoundTasks.newBuilder()
            .setFleet(request.getFleet())
            .setChange(request.getChange())
            .setPriority(request.getPriority())
            .setVersion(request.getVersion())
            .addAllRetryKeys(request.getRetryKeysList())
            .addAllStates(ChangeableTasks.states(request))
            .setWaitsFor(request.getFilter().getWaitsFor())
            .setAgentId(request.getFilter().getAgentId());
    tasks.forEach(task -> found.addTaskIds(task.getId()));
    if (request.getChange() == TaskChange.TASK_CHANGE_ERASE) {
      found.addErasures(ErasurePlan.id(request.getFilter()));
      found.setFoundPosition(
          Math.max(page.getInfo().getPosition(), page.getInfo().getPagePosition()));
    }
    Command.Builder command = Command.newBuilder().setIdentity(identity);
    if (request.hasCall()) {
      // A repeat may find other tasks, so the request is compared instead of the command.
      command.setFingerprint(Fingerprint.ofRequest(request.toBuilder().clearCall().build()));
      found.setCall(request.getCall()).setFound(page);
    }
    return writes
        .proposeAdmitted(command.setChangeFoundTasks(found).build(), priority(request.getChange()))
        .thenApply(
            result -> {
              ChangedTasks changed = result.reply().getChangeFoundTasks();
              ChangeTasksResponse.Builder response =
                  (changed.hasFound() ? changed.getFound() : page).toBuilder();
              if (result.replayed()) {
                response.getAppliedBuilder().setReplayed(true);
              }
              return response
                  .setChanged(changed.getChanged())
                  .addAllRefused(changed.getRefusedList())
                  .build();
            });
  }

  private static Priority priority(TaskChange change) {
    return change == TaskChange.TASK_CHANGE_REDRIVE || change == TaskChange.TASK_CHANGE_RESUME
        ? Priority.NEW_WORK
        : Priority.ORDINARY;
  }
}
