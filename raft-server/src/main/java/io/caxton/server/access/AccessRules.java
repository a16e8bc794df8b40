package io.caxton.server.access;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import io.caxton.state.frame.RequestPolicy;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.queue.QueueChecks;
import io.caxton.state.view.State;
import io.caxton.v1.CallPolicy;
import io.caxton.v1.ChangeTasksRequest;
import io.caxton.v1.CloseConversationRequest;
import io.caxton.v1.DeleteScheduleRequest;
import io.caxton.v1.DiscardEffectRequest;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.Policies;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.PutScheduleRequest;
import io.caxton.v1.Queue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The permission that each request needs: that of its call's policy, with a few exceptions. */
public final class AccessRules {
  private static final long WORKER_RETENTION_MILLIS = Duration.ofDays(7).toMillis();

  /** What one request needs. The fleet matters only if a fleet role gives the permission. */
  public record Requirement(Permission permission, String fleet) {}

  /** What one call needs. */
  public record Rule(String call, Permission permission, RequestPolicy policy) {
    /** The part that can be checked before a request arrives. */
    public Requirement toOpen() {
      return new Requirement(permission.isPerFleet() ? Permission.AUTHENTICATED : permission, "");
    }

    /**
     * @param earlier what the call has needed so far, which a stream's credit does not change
     */
    public Requirement of(Message request, Requirement earlier, Supplier<State> state) {
      if (!permission.isPerFleet()) {
        return earlier;
      }
      return policy
          .fleetOf(request)
          .map(fleet -> new Requirement(byContent(request, state), fleet))
          .orElse(earlier);
    }

    private Permission byContent(Message request, Supplier<State> state) {
      return switch (request) {
        case ChangeTasksRequest change when change.getPreview() -> Permission.VIEW;
        case CloseConversationRequest close when close.getAsOperator() -> Permission.ADMINISTER;
        case DiscardEffectRequest discard when discard.getFence() == 0 -> Permission.ADMINISTER;
        case ListAuditEntriesRequest list when list.getAllFleets() -> Permission.OPERATE;
        case PutQueueRequest put when setsWorkerDefaults(put, state) -> Permission.WORK;
        case PutScheduleRequest put when !checksOwners(state) -> Permission.ADMINISTER;
        case DeleteScheduleRequest delete when !checksOwners(state) -> Permission.ADMINISTER;
        default -> permission;
      };
    }
  }

  private AccessRules() {}

  /** Empty if the call declares no permission, or needs a fleet role but names no fleet. */
  public static Optional<Rule> of(Descriptors.MethodDescriptor method) {
    return Optional.of(method.getOptions().getExtension(Policies.policy).getNeeds())
        .filter(needs -> needs != CallPolicy.Permission.PERMISSION_UNSPECIFIED)
        .map(
            needs ->
                new Rule(
                    method.getName(),
                    Permission.valueOf(needs.name()),
                    new RequestPolicy(method.getInputType())))
        .filter(rule -> rule.policy().hasFleet() || !rule.permission().isPerFleet());
  }

  /** An SDK worker gives its queue a retention if the queue has none, and changes nothing else. */
  private static boolean setsWorkerDefaults(PutQueueRequest request, Supplier<State> state) {
    Queue wanted = request.getQueue();
    if (!request.hasExpectedRevision() || wanted.getRetentionMillis() != WORKER_RETENTION_MILLIS) {
      return false;
    }
    // Revision 0 can match later, if the queue is deleted first.
    Queue now =
        state
            .get()
            .queue(request.getFleet(), wanted.getName())
            .filter(queue -> request.getExpectedRevision() != 0)
            .orElse(Queue.getDefaultInstance());
    if (request.getExpectedRevision() != now.getRevision()) {
      // Another worker was faster, so this request will fail with REVISION_MISMATCH.
      return request.getExpectedRevision() < now.getRevision();
    }
    return now.getRetentionMillis() == 0
        && now.getRetentionTasks() == 0
        && wanted.equals(
            QueueChecks.settings(now).toBuilder()
                .clearHeldTasks()
                .setName(wanted.getName())
                .setRetentionMillis(WORKER_RETENTION_MILLIS)
                .setKeepPayload(true)
                .build());
  }

  /** From this level on, the state machine lets a worker change only its own schedules. */
  private static boolean checksOwners(Supplier<State> state) {
    return state.get().header().getFeatureLevel() >= FeatureLevel.SAFEGUARDS;
  }
}
