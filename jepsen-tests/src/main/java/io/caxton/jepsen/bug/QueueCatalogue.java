package io.caxton.jepsen.bug;

import java.util.List;

/** Seeded bugs of what a queue promises beyond its single tasks. */
final class QueueCatalogue {
  private static final String STATE = "io.caxton.state.";
  private static final String KEYS = STATE + "order.TaskKeys";

  static final List<Catalogue.Entry> ENTRIES =
      List.of(
          new Catalogue.Entry(
              new SeededBug(
                  "retry-overtaken",
                  "a task that waits for its next attempt lets others of its ordering key pass",
                  20,
                  "keys",
                  List.of("pause"),
                  10),
              List.of(new Patch(KEYS, "inLane", 1, QueueBugs.PassWaiting.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "two-of-a-key",
                  "the next task of an ordering key is granted while one runs",
                  20,
                  "keys",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(KEYS, "inLane", 1, QueueBugs.PassRunning.class),
                  new Patch(
                      STATE + "order.KeyLanes",
                      "requireOneRunning",
                      2,
                      QueueBugs.RunBeside.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "late-result-taken",
                  "a late result for an unassigned task is accepted regardless of the task's"
                      + " policy",
                  21,
                  "dead",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(STATE + "task.LateResult", "isWelcome", 3, QueueBugs.AnyPolicy.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "redriven-stays-dead",
                  "a redriven task stays in the dead-letter queue and is redriven again",
                  21,
                  "dead",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(STATE + "queue.TaskStore", "replace", 3, QueueBugs.StaysDead.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "schedule-loses-instant",
                  "some scheduled times are neither run nor counted as skipped",
                  22,
                  "schedules",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(STATE + "schedule.DueRuns", "take", 3, QueueBugs.LoseInstant.class))),
          new Catalogue.Entry(
              new SeededBug(
                  "schedule-overlaps",
                  "some scheduled tasks overlap the previous task regardless of the overlap policy",
                  22,
                  "schedules",
                  List.of("pause"),
                  10),
              List.of(
                  new Patch(
                      STATE + "schedule.ScheduleStore", "isBusy", 2, QueueBugs.NotBusy.class))));

  private QueueCatalogue() {}
}
