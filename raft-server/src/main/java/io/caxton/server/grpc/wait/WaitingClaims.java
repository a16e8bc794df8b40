package io.caxton.server.grpc.wait;

import io.caxton.server.access.Principal;
import io.caxton.server.grpc.call.Writes;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.order.VersionedCapability;
import io.caxton.state.result.Result;
import io.caxton.v1.AdvanceRunsRequest;
import io.caxton.v1.AdvanceRunsResponse;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.ClaimTasksResponse;
import io.caxton.v1.Command;
import io.caxton.v1.NewTask;
import io.caxton.v1.RunItem;
import io.caxton.v1.SubmitTasksRequest;
import io.caxton.v1.SubmitTasksResponse;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Where those wait who want tasks when there are none; leader only. A claim is proposed only when
 * one of its queues has something ready, so waiting costs no log entries. Thread-safe.
 */
public final class WaitingClaims {
  private static final String DEFAULT_QUEUE = "default";

  /** The name of no queue: agents wait there while they are held back. */
  private static final String HELD_BACK = " ";

  /**
   * The name of no capability: agents wait there while a newer version starts the runs of a queue.
   */
  private static final String SUPERSEDED = " ";

  /** What is ready, and for whom. */
  public interface Ready {
    /** Whether a task that asks for this capability, "" for none, would be granted now. */
    boolean has(String fleet, String queue, String capability);

    Set<String> capabilities(String fleet, String agentId);

    /** Without that of which the agent runs as many tasks as it takes at once. */
    Set<String> freeCapabilities(String fleet, String agentId);

    /** Whether the agent gets the tasks that are not pinned to a version. */
    default boolean startsRuns(String fleet, String queue, String agentId) {
      return true;
    }

    /** Whether a degradation or the size of its running tasks keeps the agent from claiming. */
    default boolean holdsBack(String fleet, String agentId) {
      return false;
    }
  }

  private final Writes writes;
  private final Ready ready;
  private final WaitingLines lines;

  public WaitingClaims(Writes writes, Ready ready, Executor replies) {
    this.writes = writes;
    this.ready = ready;
    this.lines = new WaitingLines(this::hasReady, replies);
  }

  private boolean hasReady(WaitingLines.Key place) {
    if (place.name().equals(HELD_BACK)) {
      return !ready.holdsBack(place.fleet(), place.agentId());
    }
    if (place.capability().equals(SUPERSEDED)) {
      return ready.startsRuns(place.fleet(), place.name(), place.agentId());
    }
    return !place.name().isEmpty()
        && ready.has(place.fleet(), place.name(), place.capability())
        && (place.agentId().isEmpty()
            || ready.freeCapabilities(place.fleet(), place.agentId()).contains(place.capability()));
  }

  public WaitingLines lines() {
    return lines;
  }

  /** A unary claim, waiting as long as it asks. */
  public CompletableFuture<ClaimTasksResponse> claim(
      ClaimTasksRequest request, BooleanSupplier gone) {
    Command command = Principal.command().setClaimTasks(request).build();
    writes.check(command);
    List<WaitingLines.Key> keys = keys(request);
    return lines.take(
        places(request),
        request.getWaitMillis(),
        gone,
        () -> propose(command, keys),
        ClaimTasksResponse.getDefaultInstance());
  }

  private CompletableFuture<ClaimTasksResponse> propose(
      Command command, List<WaitingLines.Key> keys) {
    writes.requireLeader();
    return writes
        .propose(command)
        .thenApply(
            result -> {
              lines.wakeLeftOver(keys);
              return Grants.ofClaim(result);
            });
  }

  /**
   * Submits tasks. The claim of a stream that waits for the first one goes into the same record,
   * which spares the task a round through the log.
   */
  public CompletableFuture<SubmitTasksResponse> submit(SubmitTasksRequest request) {
    Command command = Principal.command().setSubmitTasks(request).build();
    writes.check(command);
    return proposeWithClaim(command, request.getFleet(), request.getTasks(0))
        .thenApply(result -> result.reply().getSubmitTasks());
  }

  /** The same for the first child that the request starts. */
  public CompletableFuture<AdvanceRunsResponse> advance(AdvanceRunsRequest request) {
    Command command = Principal.command().setAdvanceRuns(request).build();
    writes.check(command);
    return request.getItemsList().stream()
        .filter(RunItem::hasChild)
        .findFirst()
        .map(item -> proposeWithClaim(command, request.getFleet(), item.getChild().getTask()))
        .orElseGet(() -> writes.propose(command))
        .thenApply(result -> result.reply().getAdvanceRuns());
  }

  private CompletableFuture<Result> proposeWithClaim(Command command, String fleet, NewTask first) {
    String queue = first.getQueue().isEmpty() ? DEFAULT_QUEUE : first.getQueue();
    WaitingLines.Key place = key(Fleets.nameOf(fleet), queue, first.getCapability());
    boolean awaited =
        first.getDelayMillis() == 0 && first.getDueWallMillis() == 0 && lines.waitingAt(place) > 0;
    return awaited
        ? writes.proposeBefore(command, () -> lines.expect(place))
        : writes.propose(command);
  }

  /** A claim on behalf of a stream. */
  public CompletableFuture<Result> claimForStream(ClaimTasksRequest request) {
    return writes
        .proposeInternal(Command.newBuilder().setClaimTasks(request).build())
        .whenComplete((result, failure) -> lines.wakeLeftOver(keys(request)));
  }

  /** How many callers may be granted such a task. */
  public int waitingFor(String fleet, Task task) {
    return lines.waitingAt(
        key(Fleets.nameOf(fleet), task.getQueue(), VersionedCapability.of(task)));
  }

  /** Something became ready that asks for this capability, or for none. */
  public void queueReady(String fleet, String queue, String capability) {
    // Its own record may have granted it: then nobody shall lose his place in the line.
    lines.wakeLeftOver(List.of(key(fleet, queue, capability)));
  }

  /** The agent has a place again for something that it can do. */
  public void agentFree(String fleet, String agentId) {
    lines.lookAgain(agentKey(fleet, agentId));
  }

  /** Where there may be something for the agent: in each queue a place for each thing it can do. */
  public List<WaitingLines.Key> keys(ClaimTasksRequest request) {
    String fleet = Fleets.nameOf(request.getFleet());
    Set<String> capabilities = ready.capabilities(fleet, request.getAgentId());
    List<WaitingLines.Key> keys = new ArrayList<>();
    for (String queue : queues(request)) {
      keys.add(key(fleet, queue, ""));
      capabilities.forEach(capability -> keys.add(key(fleet, queue, capability)));
    }
    return keys;
  }

  /**
   * Where the agent waits as things are now. Of what it runs as much as it takes at once it is
   * granted nothing, so for that it stands in no line with others, only in its own.
   */
  public List<WaitingLines.Key> places(ClaimTasksRequest request) {
    String fleet = Fleets.nameOf(request.getFleet());
    String agentId = request.getAgentId();
    if (ready.holdsBack(fleet, agentId)) {
      return List.of(new WaitingLines.Key(fleet, HELD_BACK, "", agentId), agentKey(fleet, agentId));
    }
    Set<String> all = ready.capabilities(fleet, agentId);
    Set<String> free = all.isEmpty() ? all : ready.freeCapabilities(fleet, agentId);
    List<WaitingLines.Key> places = new ArrayList<>();
    for (String queue : queues(request)) {
      boolean starts = ready.startsRuns(fleet, queue, agentId);
      places.add(
          starts ? key(fleet, queue, "") : new WaitingLines.Key(fleet, queue, SUPERSEDED, agentId));
      for (String capability : all) {
        if (!starts && !VersionedCapability.isPinned(capability)) {
          continue;
        }
        String own = free.contains(capability) ? "" : agentId;
        places.add(new WaitingLines.Key(fleet, queue, capability, own));
      }
    }
    if (free.size() < all.size()) {
      places.add(agentKey(fleet, agentId));
    }
    return places;
  }

  private static List<String> queues(ClaimTasksRequest request) {
    return request.getQueuesCount() == 0
        ? List.of(DEFAULT_QUEUE)
        : request.getQueuesList().stream()
            .map(queue -> queue.isEmpty() ? DEFAULT_QUEUE : queue)
            .toList();
  }

  /** Has nothing itself: whoever waits there is to look at the other places where it waits. */
  private static WaitingLines.Key agentKey(String fleet, String agentId) {
    return new WaitingLines.Key(fleet, "", "", agentId);
  }

  /** Where those wait who may be granted a task that asks for this. */
  public static WaitingLines.Key key(String fleet, String queue, String capability) {
    return new WaitingLines.Key(fleet, queue, capability, "");
  }
}
