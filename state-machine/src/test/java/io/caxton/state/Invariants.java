package io.caxton.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.state.agent.AgentInvariants;
import io.caxton.state.checkpoint.MemoryInvariants;
import io.caxton.state.conversation.MailInvariants;
import io.caxton.state.queue.QueueInvariants;
import io.caxton.state.replica.Replica;
import io.caxton.state.saga.SagaInvariants;
import io.caxton.state.schedule.ScheduleInvariants;

/** Whatever must hold between tables and indexes after every record. */
public final class Invariants {
  private Invariants() {}

  public static void check(StateMachine machine) {
    Stores stores = machine.stores();
    Replica replica = stores.replica;
    QueueInvariants.check(replica, stores.queues, stores.tasks);
    AgentInvariants.check(replica, stores.agents);
    SagaInvariants.check(replica);
    ScheduleInvariants.check(replica, stores.schedules);
    MailInvariants.check(replica);
    MemoryInvariants.check(replica, stores.uploads, stores.recoveries);
    assertThat(stores.sessions.expiries().size()).isEqualTo(stores.sessions.size());
  }
}
