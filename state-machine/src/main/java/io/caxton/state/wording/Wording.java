package io.caxton.state.wording;

import static io.caxton.state.wording.Phrase.phrase;

import java.util.List;
import java.util.Optional;

/**
 * The text that users read in place of stored text. Errors and causes produced while a command is
 * applied are replicated state, so every build must produce the same bytes. They are reworded only
 * when they are sent to a client, and the second text of each pair can therefore change freely.
 */
public final class Wording {
  /** The first match wins. */
  static final List<Phrase> PHRASES =
      List.of(
          // Causes and notes in stored resources.
          phrase(
              "it died {} times in a row when it applied event {}",
              "it crashed {1} times in a row while applying event {2}"),
          phrase(
              "events after it are not kept any more",
              "the events after the checkpoint have been trimmed from the journal"),
          phrase("the agent uses no checkpoint", "the agent asked to ignore checkpoints"),
          phrase(
              "given up: the agent died at event {} after it",
              "discarded by an operator because the agent crashed at event {1} after restoring this"
                  + " checkpoint"),
          phrase("no further instant", "no scheduled times remain"),
          phrase("step {} ({}) is dead, failed: {}", "step {1} ({2}) failed permanently: {3}"),
          phrase("step {} ({}) is dead, {}", "step {1} ({2}) failed permanently with cause {3}"),
          phrase(
              "the step is older than 14 days: nobody knows any more whether it counts already",
              "the step is older than 14 days, so the cluster can no longer tell whether it was"
                  + " already applied"),
          phrase(
              "a newer instance has begun without it, and the agent's state declares no merge",
              "a newer instance of the agent started without this step, and the agent's state is"
                  + " not declared mergeable"),
          phrase(
              "conversation \"{}\" was restored or opened anew since the step",
              "conversation \"{1}\" was restored or reopened after the step was recorded"),
          phrase(
              "the field has no rule, and was set on sides that had not seen each other",
              "the field has no merge rule and was set on different sides of a network partition"),
          phrase(
              "the field is {} now, and was changed apart as {}",
              "the field is now {1}, but it was updated as {2} during a network partition"),
          phrase("go on without the step", "discard the step"),
          phrase(
              "take its events ({}) and updates ({})",
              "apply the step's events ({1}) and updates ({2})"),
          // Errors.
          phrase(
              "only a named approver can reuse the answer to {}",
              "only an admin who is also a named approver can reuse the answer to {1}"),
          phrase("{} is empty; it must not be", "{1} is empty; this field is required"),
          phrase(
              "agent \"{}\" lives, it is {}",
              "agent \"{1}\" cannot be deleted while it is {2}; stop the agent first"),
          phrase(
              "budget \"{}\" has {} reserved",
              "budget \"{1}\" cannot be deleted while unfinished work has {2} reserved"),
          phrase(
              "conversation \"{}\" is open",
              "conversation \"{1}\" is open; close it before deleting it"),
          phrase(
              "agent \"{}\" epoch {} is over: AGENT_STATE_{}",
              "epoch {2} of agent \"{1}\" has ended because the agent is {3}"),
          phrase(
              "agent \"{}\" is in quarantine: it died {} times in a row when it applied event {}",
              "agent \"{1}\" is in quarantine because it crashed {2} times in a row while applying"
                  + " event {3}"),
          phrase("agent \"{}\" drains", "agent \"{1}\" is draining and cannot claim tasks"),
          phrase(
              "{} \"{}\" exists with other content",
              "{1} \"{2}\" already exists with different content"),
          phrase(
              "conversation \"{}\" exists with other content, opened by \"{}\"",
              "conversation \"{1}\" was already opened by \"{2}\" with different settings"),
          phrase(
              "task \"{}\" is no dead letter: TASK_STATE_DEAD",
              "task \"{1}\" is not in the dead-letter queue; it was already redriven or"
                  + " compensated"),
          phrase(
              "task \"{}\" is no dead letter: TASK_STATE_{}",
              "task \"{1}\" is not in the dead-letter queue; its state is {2}"),
          phrase(
              "task \"{}\" has ended: TASK_STATE_{}",
              "task \"{1}\" has already finished; its state is {2}"),
          phrase(
              "saga \"{}\" has ended: SAGA_STATE_{}",
              "saga \"{1}\" has already finished; its state is {2}"),
          phrase(
              "fence {} of task \"{}\" is no longer valid",
              "the lease on task \"{2}\" with fencing token {1} is no longer valid"),
          phrase(
              "task \"{}\" undoes \"{}\" and has to complete",
              "task \"{1}\" cannot be cancelled because it is the compensation that undoes task"
                  + " \"{2}\""),
          phrase(
              "queue \"{}\" has {} compensations, which must complete",
              "queue \"{1}\" cannot be purged until its compensation tasks complete ({2}"
                  + " unfinished)"),
          phrase(
              "queue \"{}\" takes no new tasks",
              "queue \"{1}\" is draining and accepts no new tasks"),
          phrase(
              "{} is not held, it is {}",
              "{1} is not a compensation that is held for an operator; its state is {2}"),
          phrase(
              "task \"{}\" is unfinished", "the schedule's previous task \"{1}\" has not finished"),
          phrase(
              "schedule \"{}\" would never run: it is {} already",
              "schedule \"{1}\" would never run: it has no scheduled time after now ({2} ms since"
                  + " 1970)"),
          phrase(
              "schedule \"{}\" has ended: no further instant",
              "schedule \"{1}\" has ended: no scheduled times remain"),
          phrase(
              "every provider of capability \"{}\" has as many messages that are not acked as it"
                  + " may, at most {}",
              "every agent with capability \"{1}\" is at its concurrency limit or at the inbox"
                  + " limit of {2} unacknowledged messages"),
          phrase(
              "{} \"{}\" has as many messages that are not acked as it may, at most {}",
              "the inbox of {1} \"{2}\" is full: the limit is {3} unacknowledged messages"),
          phrase(
              "message {} is not this agent's now",
              "message {1} is not currently delivered to this instance of the agent"),
          phrase("{} is not held with fence {}", "{1} is not leased with fencing token {2}"),
          phrase(
              "offset_bytes is {}; the text ends at {}",
              "offset_bytes is {1}, but the output streamed so far has only {2} bytes"),
          phrase(
              "question \"{}\" was withdrawn: its work has ended",
              "question \"{1}\" was withdrawn because the work that asked it has finished"),
          phrase(
              "permits_sha256 is {}; the question is about another call: read it again",
              "permits_sha256 is {1}; it does not match the call that needs approval, so read the"
                  + " question again"),
          phrase(
              "values.{} is not given; it must be",
              "values.{1} is not given; the question's form requires this field"),
          phrase(
              "call.sequence is {}; at most {}, which is {} above first_open",
              "call.sequence is {1}; it must be at most {2}, which is {3} above first_open"),
          phrase(
              "covers_seq is {}; the journal has {} to {}",
              "covers_seq is {1}, but the agent's journal contains events {2} to {3}"),
          phrase(
              "chunks were put, and a reference is given",
              "a checkpoint cannot have both uploaded chunks and a reference to external storage"),
          phrase("size_bytes is {}; {} were put", "size_bytes is {1}, but {2} bytes were uploaded"),
          phrase(
              "sha256 is not that of the bytes that were put",
              "sha256 does not match the uploaded bytes"),
          phrase(
              "index is {}; the next chunk is {}",
              "index is {1}, but the next chunk of the checkpoint must have index {2}"),
          phrase(
              "the chunks are {} bytes long; at most {} are kept: save a reference",
              "the checkpoint has {1} bytes and the limit is {2}; store it externally and save a"
                  + " reference"),
          phrase(
              "upload {} is unknown: given up, finished, or never begun",
              "checkpoint upload {1} was abandoned, has already finished or was never started"),
          phrase(
              "the journal of agent \"{}\" ends at {}, not at {}",
              "the last event in the journal of agent \"{1}\" is {2}, but the request expected"
                  + " {3}"),
          phrase(
              "through_seq is {}; the older of the two newest restorable checkpoints covers {}",
              "through_seq is {1}, but only events covered by two restorable checkpoints can be"
                  + " trimmed (up to event {2})"),
          phrase(
              "{} agents recover; one of this criticality is admitted below {}",
              "{1} agents are recovering; an agent of this criticality must wait until fewer than"
                  + " {2} are"),
          phrase(
              "checkpoint_version is {}, which is not there",
              "checkpoint_version is {1}, but the agent has no such checkpoint"),
          phrase(
              "the state after event {} has another digest than at the recovery before",
              "the digest of the agent's state after event {1} differs from the digest at its"
                  + " previous recovery"),
          phrase(
              "checkpoint {} of agent \"{}\" is of schema \"{}\"; the agent reads {}",
              "checkpoint {1} of agent \"{2}\" has schema \"{3}\", but the agent reads only the"
                  + " schemas {4}"),
          phrase(
              "there is no checkpoint, and no whole journal, before the newest checkpoint",
              "restore-before needs a checkpoint to discard, and an older checkpoint or a complete"
                  + " journal to recover from"),
          phrase(
              "conflict \"{}\" was decided before, by {}",
              "conflict \"{1}\" was already resolved by {2}"),
          phrase(
              "text is given; a step is dropped by side 1, or taken by side 2",
              "text is given; resolve a step conflict with side 1 (discard the step) or side 2"
                  + " (apply it)"),
          phrase(
              "field \"{}\" of value \"{}\" is {}; a rule never changes",
              "field \"{1}\" of value \"{2}\" is already {3}, and a merge rule cannot be changed"),
          phrase(
              "{} is {}, which in value {} is {}; it takes {}",
              "{1} is {2}; in value {3} that field is {4}, so it accepts only {5}"),
          // Limits. The first pair protects validation errors such as "queues is 99 items long;
          // ...".
          phrase("{} is {}; {}", "{1} is {2}; {3}"),
          limit("fleets", "fleets per cluster"),
          limit("sessions", "client sessions per cluster"),
          limit("agents", "agents per fleet"),
          limit("queues", "queues per fleet"),
          limit("routes", "routes per fleet"),
          limit("budgets", "budgets per fleet"),
          limit("schedules", "schedules per fleet"),
          limit("conversations", "conversations per fleet"),
          limit("values", "shared values per fleet"),
          limit("fields of a value", "fields per shared value"),
          limit("pinned checkpoints of an agent", "pinned checkpoints per agent"),
          limit("events kept in a journal", "events per journal"),
          limit("skipped events of a journal", "skipped events per journal"),
          limit("answers owed to an agent", "outstanding replies to one agent"),
          limit("answers owed in a conversation", "outstanding replies per conversation"),
          limit("participants of a conversation", "participants per conversation"),
          limit("bytes of a run's parts", "bytes of streamed output per run"),
          limit("effects, questions and groups of a run", "history entries per run"),
          limit("signals of a run", "signals per run"),
          limit("bytes of a forked run", "bytes of history in a run that is forked"),
          limit("unfinished sagas of a fleet", "unfinished sagas per fleet"),
          limit("unfinished tasks of a queue", "unfinished tasks in this queue"),
          limit("parked results of a task", "parked late results per task"),
          limit("outcomes of a session", "unacknowledged responses per session"),
          limit("gaps in the numbers of a writer", "gaps in one writer's update numbers"),
          phrase(
              "entries of value {} is {}",
              "the limit of {2} entries in shared value {1} has been reached"));

  private Wording() {}

  /** Returns the text unchanged if it has no replacement. */
  public static String of(String stored) {
    if (stored.isEmpty()) {
      return stored;
    }
    for (Phrase phrase : PHRASES) {
      Optional<String> shown = phrase.reword(stored);
      if (shown.isPresent()) {
        return shown.get();
      }
    }
    return stored;
  }

  private static Phrase limit(String name, String counted) {
    return phrase(name + " is {}", "the limit of {1} " + counted + " has been reached");
  }
}
