package io.caxton.state.task;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.fleet.TaskContent;
import io.caxton.state.order.TaskPhase;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.Grant;
import io.caxton.v1.RenewalResult;
import io.caxton.v1.Reply;
import io.caxton.v1.Task;
import java.util.ArrayList;
import java.util.List;

/** Finds the tasks of grants in a stored reply again. */
public final class Regrants {
  private Regrants() {}

  /** One task for each grant, in order; the default instance where the grant is not valid now. */
  public static List<Task> stillValid(Replica replica, Command command, Reply reply) {
    Fleets fleets = replica.fleets();
    List<Task> tasks = new ArrayList<>();
    switch (reply.getReplyCase()) {
      case CLAIM_TASKS -> {
        Fleet fleet = fleets.get(command.getClaimTasks().getFleet());
        reply.getClaimTasks().getGrantsList().forEach(grant -> tasks.add(find(fleet, grant)));
      }
      case RENEW_AGENTS -> {
        Fleet fleet = fleets.get(command.getRenewAgents().getFleet());
        for (RenewalResult result : reply.getRenewAgents().getResultsList()) {
          result
              .getRenewed()
              .getMissingGrantsList()
              .forEach(grant -> tasks.add(find(fleet, grant)));
        }
      }
      default -> {
        // No other stored reply has grants.
      }
    }
    tasks.forEach(replica.work()::read);
    return tasks;
  }

  private static Task find(Fleet fleet, Grant grant) {
    Task task = fleet == null ? null : fleet.tasks().get(grant.getTaskId());
    boolean valid =
        task != null && TaskPhase.isGranted(task) && task.getFence() == grant.getFence();
    return valid ? TaskContent.PAYLOAD.attach(fleet, task) : Task.getDefaultInstance();
  }
}
