package io.caxton.state;

import io.caxton.state.access.AccessStore;
import io.caxton.state.agent.AgentStore;
import io.caxton.state.audit.AuditLog;
import io.caxton.state.budget.BudgetStore;
import io.caxton.state.checkpoint.UploadStore;
import io.caxton.state.conflict.ConflictStore;
import io.caxton.state.conversation.ConversationStore;
import io.caxton.state.conversation.InboxStore;
import io.caxton.state.conversation.MailRouting;
import io.caxton.state.conversation.ObligationStore;
import io.caxton.state.conversation.OutcomeErasure;
import io.caxton.state.conversation.OutcomeMail;
import io.caxton.state.document.DocumentStore;
import io.caxton.state.epoch.RecoveryStore;
import io.caxton.state.group.GroupStore;
import io.caxton.state.limit.Limits;
import io.caxton.state.question.QuestionStore;
import io.caxton.state.queue.QueueStore;
import io.caxton.state.queue.TaskStore;
import io.caxton.state.quota.QuotaRoom;
import io.caxton.state.replica.Replica;
import io.caxton.state.run.OwnedDocuments;
import io.caxton.state.run.RunContinuations;
import io.caxton.state.run.RunErasure;
import io.caxton.state.run.RunRepairs;
import io.caxton.state.run.RunStore;
import io.caxton.state.saga.SagaStore;
import io.caxton.state.schedule.ScheduleStore;
import io.caxton.state.session.Sessions;
import io.caxton.state.task.SubmitTasks;
import io.caxton.state.value.ValueStore;
import io.caxton.state.wait.Waits;
import java.util.List;

/** The stores of all nouns of one replica, made in the order in which they need each other. */
final class Stores {
  final Replica replica;
  final Sessions sessions;
  final ScrubRoom scrubs;
  final QuotaRoom quotas;
  final QueueStore queues;
  final TaskStore tasks;
  final ConversationStore conversations;
  final InboxStore inboxes;
  final ObligationStore obligations;
  final MailRouting mailRouting;
  final UploadStore uploads;
  final RecoveryStore recoveries;
  final AgentStore agents;
  // These follow the ends of tasks: their order is part of the replicated state.
  final ScheduleStore schedules;
  final SagaStore sagas;
  final Waits waits;
  final BudgetStore budgets;
  final QuestionStore questions;
  final GroupStore groups;
  final RunStore runs;
  final RunRepairs repairs;
  final RunErasure erasure;
  final ConflictStore conflicts;
  final ValueStore values;
  final DocumentStore documents;
  final AccessStore access;
  final AuditLog audit;

  Stores(Limits limits) {
    replica = new Replica(limits);
    sessions = new Sessions(replica);
    scrubs = new ScrubRoom(replica, sessions);
    quotas = new QuotaRoom(replica, Commands.kinds());
    queues = new QueueStore(replica);
    tasks = new TaskStore(replica, queues);
    conversations = new ConversationStore(replica);
    inboxes = new InboxStore(replica, conversations);
    obligations = new ObligationStore(replica);
    mailRouting = new MailRouting(replica, conversations, inboxes, obligations);
    uploads = new UploadStore(replica);
    recoveries = new RecoveryStore(replica);
    agents = new AgentStore(replica);
    schedules = new ScheduleStore(replica, tasks);
    sagas = new SagaStore(replica, tasks);
    waits = new Waits(replica, tasks, inboxes);
    OutcomeMail mail = new OutcomeMail(replica, conversations, inboxes);
    SubmitTasks submits = new SubmitTasks(replica, queues, tasks);
    questions = new QuestionStore(replica, waits, mail, submits);
    budgets = new BudgetStore(replica, waits, questions);
    groups = new GroupStore(replica, tasks, submits, waits, mail);
    runs = new RunStore(replica, waits, tasks, submits, budgets, questions, groups);
    repairs = new RunRepairs(replica, tasks, waits, runs);
    conflicts = new ConflictStore(replica);
    values = new ValueStore(replica, conflicts);
    documents = new DocumentStore(replica);
    erasure =
        new RunErasure(
            replica,
            tasks,
            waits,
            questions,
            runs,
            new OutcomeErasure(conversations, mailRouting),
            new OwnedDocuments(replica, runs, documents));
    access = new AccessStore(replica);
    audit = new AuditLog(replica, Commands::kind);
    List.of(
            waits,
            waits.suspensions(),
            budgets,
            budgets.caps(),
            groups,
            runs,
            repairs,
            new RunContinuations(replica, waits, runs))
        .forEach(tasks::follow);
    questions.onEnded(
        (fleet, question) -> {
          runs.questionEnded(fleet, question);
          budgets.caps().answered(fleet, question);
        });
    inboxes.onDeliveryEnded(
        (fleet, message) -> {
          waits.deliveryEnded(fleet, message);
          runs.deliveryEnded(fleet, message);
        });
    mailRouting.onAcked(runs::acked);
    mailRouting.onRedelivered(repairs::redelivered);
  }
}
