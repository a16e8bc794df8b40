package io.caxton.jepsen.run;

import io.caxton.jepsen.workload.Workload;
import io.caxton.jepsen.workload.apart.ApartWorkload;
import io.caxton.jepsen.workload.apart.SumsWorkload;
import io.caxton.jepsen.workload.commit.CommitWorkload;
import io.caxton.jepsen.workload.conversation.ConversationWorkload;
import io.caxton.jepsen.workload.counter.CounterWorkload;
import io.caxton.jepsen.workload.dead.DeadWorkload;
import io.caxton.jepsen.workload.documents.DocumentsWorkload;
import io.caxton.jepsen.workload.journal.JournalWorkload;
import io.caxton.jepsen.workload.leases.LeasesWorkload;
import io.caxton.jepsen.workload.recovery.RecoveryWorkload;
import io.caxton.jepsen.workload.register.RegisterWorkload;
import io.caxton.jepsen.workload.runs.RunsWorkload;
import io.caxton.jepsen.workload.sagas.SagasWorkload;
import io.caxton.jepsen.workload.schedules.SchedulesWorkload;
import io.caxton.jepsen.workload.set.SetWorkload;
import io.caxton.jepsen.workload.tasks.TasksWorkload;
import io.caxton.jepsen.workload.watch.WatchWorkload;
import io.caxton.jepsen.workload.workflows.WorkflowsWorkload;
import io.caxton.jepsen.workload.zombies.ZombieWorkload;
import java.util.List;
import java.util.Optional;

/** Every workload, in the order of --list; made anew each time, since it keeps what one run did. */
public final class Workloads {
  private Workloads() {}

  public static List<Workload> all() {
    return List.of(
        new RegisterWorkload(),
        new CounterWorkload(),
        new TasksWorkload(false),
        new TasksWorkload(true),
        new LeasesWorkload(),
        new SagasWorkload(),
        new WatchWorkload(),
        new SetWorkload(false),
        new SetWorkload(true),
        new JournalWorkload(),
        new ConversationWorkload(),
        new RecoveryWorkload(),
        new CommitWorkload(),
        new ZombieWorkload(),
        new DeadWorkload(),
        new SchedulesWorkload(),
        new RunsWorkload(),
        new ApartWorkload(),
        new SumsWorkload(),
        new DocumentsWorkload(),
        new WorkflowsWorkload());
  }

  public static Optional<Workload> named(String name) {
    return all().stream().filter(workload -> workload.name().equals(name)).findFirst();
  }
}
