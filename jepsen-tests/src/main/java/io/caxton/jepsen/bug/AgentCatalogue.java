package io.caxton.jepsen.bug;

import java.util.List;

/** Seeded bugs of agents that come back: their journals, messages, commits and recoveries. */
final class AgentCatalogue {
  private static final String STATE = "io.caxton.state.";

  static final List<Catalogue.Entry> ENTRIES =
      List.of(
          new Catalogue.Entry(
              new SeededBug(
                  "stale-epoch-append",
                  "an older instance may append to the journal of the newest",
                  16,
                  "zombies",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "journal.AppendEvents",
                      "apply",
                      1,
                      AgentBugs.AppendInAnyEpoch.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "journal-loses-event",
                  "some multi-event appends acknowledge their last event without storing it",
                  16,
                  "journal",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "journal.JournalAppends", "append", 3, AgentBugs.AppendLess.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "trim-too-far",
                  "a journal is trimmed up to the newest checkpoint instead of the one before",
                  16,
                  "journal",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "checkpoint.Restorable",
                      "trimmableThrough",
                      2,
                      AgentBugs.TrimAll.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "event-lost-on-recovery",
                  "recovery skips the first event after a checkpoint",
                  17,
                  "recovery",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "recovery.RecoveryPlans", "events", 3, AgentBugs.PlanLess.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "plan-not-one-position",
                  "a recovery plan reports the inbox as of the previous recovery",
                  17,
                  "recovery",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "conversation.MailPlan", "addTo", 3, AgentBugs.OlderMail.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "ack-not-in-commit",
                  "some commits end the task and append the event, and do not ack the message",
                  18,
                  "commit",
                  List.of("pause"),
                  10),
              List.of(new Patch(STATE + "commit.Commit", "change", 3, AgentBugs.LeaveAcks.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "message-lost-on-stream",
                  "some streamed batches omit their last message",
                  19,
                  "conversation",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      "io.caxton.server.grpc.stream.InboxStream$Source",
                      "delivery",
                      1,
                      AgentBugs.DeliverLess.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "acked-message-redelivered",
                  "some acknowledged messages are redelivered to the agent's next instance",
                  19,
                  "conversation",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(STATE + "message.AckMessages", "ack", 3, AgentBugs.AckNothing.class))));

  private AgentCatalogue() {}
}
