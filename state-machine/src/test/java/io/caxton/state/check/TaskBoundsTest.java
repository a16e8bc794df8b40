package io.caxton.state.check;

import static io.caxton.state.check.Bound.bytes;
import static io.caxton.state.check.Bound.labels;
import static io.caxton.state.check.Bound.of;
import static io.caxton.state.check.Bound.x;
import static io.caxton.state.check.Samples.many;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.caxton.v1.Completion;
import io.caxton.v1.Extension;
import io.caxton.v1.Failure;
import io.caxton.v1.NewTask;
import io.caxton.v1.PutQueueRequest;
import io.caxton.v1.Release;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every bound of requests for tasks and queues, from both sides. */
class TaskBoundsTest {
  private static final long DAYS_365 = 31_536_000_000L;

  @Test
  void shouldBoundSubmits() {
    Message submit = Samples.SUBMIT;
    of(submit, "tasks")
        .allows(many(1_000, i -> NewTask.getDefaultInstance()))
        .refuses(List.of(), many(1_001, i -> NewTask.getDefaultInstance()));
    String task = "tasks[1].";
    of(submit, task + "id").allows("", x(256), "a.b_c:d/e-f").refuses(x(257), "a b");
    of(submit, task + "queue").allows("", x(128), "a.b_c:d/e-f").refuses(x(129), "a b");
    of(submit, task + "payload").allows(bytes(1 << 20)).refuses(bytes((1 << 20) + 1));
    of(submit, task + "priority").allows(0, 9).refuses(10, -1);
    of(submit, task + "delay_millis").allows(0L, DAYS_365).refuses(DAYS_365 + 1, -1L);
    of(submit, task + "attempt_timeout_millis").allows(0, Integer.MAX_VALUE).refuses(-1);
    of(submit, task + "deadline_wall_millis").allows(0L, Long.MAX_VALUE).refuses(-1L);
    of(submit, task + "lease_millis").allows(0, 500, 3_600_000).refuses(499, 3_600_001, -1);
    of(submit, task + "fairness_key").allows("", x(128), "a.b_c:d/e-f").refuses(x(129), "a b");
    of(submit, task + "ordering_key").allows("", x(128), "a.b_c:d/e-f").refuses(x(129), "a b");
    of(submit, task + "capability")
        .allows("", x(128), "a.b_c-d", x(128) + ":" + x(64))
        .refuses(x(129), "a/b", ":v", "a:", "a:" + x(65), "a:b:c");
    of(submit, task + "start_timeout_millis").allows(0L, DAYS_365).refuses(DAYS_365 + 1, -1L);
    of(submit, task + "total_timeout_millis").allows(0L, DAYS_365).refuses(DAYS_365 + 1, -1L);
    labels(submit, task);
    retry(submit, task);
  }

  @Test
  void shouldBoundClaimsAndStreams() {
    Message claim = Samples.CLAIM;
    of(claim, "max_tasks").allows(0, 1_000).refuses(1_001, -1);
    of(claim, "wait_millis").allows(0, 60_000).refuses(60_001, -1);
    Message open = Samples.OPEN_GRANTS;
    of(open, "fleet").allows("", x(64)).refuses(x(65));
    of(open, "credit").allows(0, 10_000).refuses(10_001, -1);
    of(open, "held_grants")
        .allows(many(10_000, i -> Samples.held()))
        .refuses(many(10_001, i -> Samples.held()));
    of(open, "held_grants[0].task_id").allows(x(256)).refuses("", x(257));
    for (Message good : List.of(claim, open)) {
      of(good, "agent_id").allows(x(128)).refuses("", x(129));
      of(good, "lease_millis").allows(0, 500, 3_600_000).refuses(499, 3_600_001, -1);
      of(good, "queues").allows(List.of(), many(16, i -> "q")).refuses(many(17, i -> "q"));
      of(good, "queues[0]").allows("", x(128)).refuses(x(129), "a b");
    }
  }

  @Test
  void shouldBoundWhatIsSaidOfGrantedTasks() {
    for (Message good : List.of(Samples.EXTEND, Samples.COMPLETE, Samples.FAIL, Samples.RELEASE)) {
      of(good, "agent_id").allows(x(128)).refuses("", x(129), "a b");
    }
    items(Samples.EXTEND, "extensions", Extension.newBuilder().setTaskId("t").build());
    of(Samples.EXTEND, "extensions[0].lease_millis")
        .allows(0, 500, 3_600_000)
        .refuses(499, 3_600_001, -1);
    of(Samples.EXTEND, "extensions[0].progress").allows("", x(1_024)).refuses(x(1_025));
    items(Samples.COMPLETE, "completions", Completion.newBuilder().setTaskId("t").build());
    of(Samples.COMPLETE, "completions[0].result")
        .allows(bytes(1 << 20))
        .refuses(bytes((1 << 20) + 1));
    items(Samples.FAIL, "failures", Failure.newBuilder().setTaskId("t").build());
    of(Samples.FAIL, "failures[0].message")
        .allows(x(1_024), "é".repeat(512), "\uD83D\uDE00".repeat(256))
        .refuses(x(1_025), "é".repeat(513), "\uD83D\uDE00".repeat(257));
    items(Samples.RELEASE, "releases", Release.newBuilder().setTaskId("t").build());
    of(Samples.CANCEL, "task_ids")
        .allows(many(1_000, i -> "t"))
        .refuses(List.of(), many(1_001, i -> "t"));
    of(Samples.CANCEL, "task_ids[0]").allows(x(256)).refuses("", x(257), "a b");
  }

  private static void items(Message good, String list, Message item) {
    of(good, list).allows(many(1_000, i -> item)).refuses(List.of(), many(1_001, i -> item));
    of(good, list + "[0].task_id").allows(x(256)).refuses("", x(257), "a b");
  }

  @Test
  void shouldBoundQueues() {
    Message put = Samples.PUT_QUEUE;
    of(put, "queue.name").allows("", x(128)).refuses(x(129), "a b");
    of(put, "queue.lease_millis").allows(0, 500, 3_600_000).refuses(499, 3_600_001);
    of(put, "queue.retention_millis").allows(0L, DAYS_365).refuses(DAYS_365 + 1, -1L);
    of(put, "queue.retention_tasks").allows(Integer.MAX_VALUE).refuses(-1);
    of(put, "queue.tasks_max").allows(Integer.MAX_VALUE).refuses(-1);
    retry(put, "queue.");
    for (String total :
        List.of(
            "submitted_total",
            "granted_total",
            "completed_total",
            "cancelled_total",
            "dead_total",
            "retried_total",
            "pending_tasks",
            "running_tasks",
            "retained_tasks",
            "revision",
            "purged_total",
            "redriven_total",
            "revived_total",
            "dead_tasks",
            "ready_tasks",
            "delayed_tasks",
            "blocked_tasks",
            "rate_level",
            "rate_tick")) {
      of(put, "queue." + total).allows(0L).refusesAt("queue.submitted_total", 1L);
    }
    for (String steered : List.of("paused", "draining")) {
      of(put, "queue." + steered).allows(false).refusesAt("queue.submitted_total", true);
    }
    of(put, "queue.running_max_per_key").allows(0, Integer.MAX_VALUE).refuses(-1);
    of(put, "queue.running_max").allows(0, Integer.MAX_VALUE).refuses(-1);
    of(put, "queue.dead_retention_millis").allows(0L, DAYS_365).refuses(DAYS_365 + 1, -1L);
    of(put, "queue.dead_tasks_max").allows(0, 1_000_000).refuses(1_000_001, -1);
    of(put, "queue.rate_period_millis").refuses(1);
    Message rated = Fields.with(put, "queue.rate_period_millis", 1);
    of(rated, "queue.rate_tasks").allows(1, 1_000_000).refuses(1_000_001, -1);
    rated = Fields.with(rated, "queue.rate_tasks", 1);
    of(rated, "queue.rate_period_millis").allows(1, 86_400_000).refuses(0, 86_400_001, -1);
    assertThat(Bound.check(PutQueueRequest.newBuilder().setCall(Samples.CALL).build()))
        .hasValueSatisfying(r -> assertThat(r.getField()).isEqualTo("queue"));
  }

  @Test
  void shouldBoundTheSteeringAndPurgingOfQueues() {
    of(Samples.STEER_QUEUE, "queue").allows("", x(128)).refuses(x(129), "a b");
    assertThat(Bound.check(Samples.STEER_QUEUE.toBuilder().clearPaused().build()))
        .hasValueSatisfying(r -> assertThat(r.getField()).isEqualTo("paused"));
    of(Samples.PURGE_QUEUE, "queue").allows("", x(128)).refuses(x(129), "a b");
    of(Samples.PURGE_QUEUE, "tasks_max").allows(0, 1_000).refuses(1_001, -1);
  }

  @Test
  void shouldBoundWhatIsSaidOfDeadLetters() {
    Message redrive = Samples.REDRIVE;
    of(redrive, "selection.task_ids")
        .allows(many(1_000, i -> "t"))
        .refuses(List.of(), many(1_001, i -> "t"));
    of(redrive, "selection.task_ids[0]").allows(x(256)).refuses("", x(257), "a b");
    Message purge = Samples.PURGE_DEAD;
    of(purge, "selection.task_ids").refuses(List.of("t"));
    String filter = "selection.filter.";
    of(purge, filter + "queue").allows("", x(128)).refuses(x(129), "a b");
    of(purge, filter + "id_prefix").allows("", x(256)).refuses(x(257), "a b");
    of(purge, filter + "cause").allows("", x(64), "lease_ended").refuses(x(65), "a b");
    of(purge, filter + "after_order").allows(0L, Long.MAX_VALUE).refuses(-1L);
    of(purge, filter + "tasks_max").allows(0, 1_000).refuses(1_001, -1);
    labels(purge, filter);
    of(Samples.SETTLE, "task_id").allows(x(256)).refuses("", x(257), "a b");
  }

  private static void retry(Message good, String prefix) {
    String retry = prefix + "retry.";
    of(good, retry + "attempts_max").allows(0, 1_000_000).refuses(1_000_001, -1);
    of(good, retry + "backoff_initial_millis").allows(0, 3_600_000).refuses(3_600_001, -1);
    of(good, retry + "backoff_max_millis").allows(0, 86_400_000).refuses(86_400_001, -1);
    of(good, retry + "backoff_percent").allows(0, 100, 1_000).refuses(99, 1_001, -1);
    of(good, retry + "jitter_percent").allows(0, 100).refuses(101, -1);
  }
}
