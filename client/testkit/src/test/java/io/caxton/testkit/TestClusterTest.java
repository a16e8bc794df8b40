package io.caxton.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.caxton.client.AgentEpoch;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.StopReason;
import io.caxton.client.agent.TaskHandler;
import io.caxton.v1.AgentState;
import io.caxton.v1.ClaimTasksRequest;
import io.caxton.v1.NewTask;
import io.caxton.v1.Overlap;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.RegisterAgentRequest;
import io.caxton.v1.RetryPolicy;
import io.caxton.v1.Schedule;
import io.caxton.v1.ScheduleSpec;
import io.caxton.v1.Task;
import io.caxton.v1.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TestClusterTest {
  private static final Instant START = Instant.parse("2026-03-01T00:00:00Z");
  private static final Duration MONTH = Duration.ofDays(30);

  @RegisterExtension
  final CaxtonExtension clusters =
      new CaxtonExtension(() -> TestCluster.builder().now(START).start());

  @ParameterizedTest
  @CsvSource({"0 9 * * *, PT9H, PT24H, 30", "0 * * * *, PT1H, PT1H, 720"})
  void shouldHaveATaskForEachInstant(
      String cron, Duration first, Duration every, int count, TestCluster caxton) {
    // when
    put(caxton, cron, Overlap.OVERLAP_ALLOW);
    caxton.advance(MONTH);

    // then
    assertThat(caxton.now()).isBetween(START.plus(MONTH), START.plus(MONTH).plusSeconds(60));
    Schedule schedule = schedule(caxton);
    assertThat(schedule.getSubmittedTotal()).isEqualTo(count);
    assertThat(schedule.getMissedTotal()).isZero();
    assertThat(IntStream.range(0, count))
        .allSatisfy(
            i -> {
              long instant = START.plus(first).plus(every.multipliedBy(i)).toEpochMilli();
              assertThat(task(caxton, "s/" + instant).getState())
                  .isEqualTo(TaskState.TASK_STATE_PENDING);
            });
  }

  @Test
  void shouldStandStillWhileAnAgentWorksAndLetItLiveOn(TestCluster caxton) {
    // given
    List<Instant> worked = new CopyOnWriteArrayList<>();
    put(caxton, "0 9 * * *", Overlap.OVERLAP_SKIP);

    // when
    try (Agent agent =
        agent(
            caxton,
            task -> {
              worked.add(caxton.now());
              return ByteString.EMPTY;
            })) {
      caxton.advance(MONTH);
      assertThat(agent.stopped()).isNotDone();
    }

    // then
    assertThat(worked).hasSize(30);
    assertThat(IntStream.range(0, 30))
        .allSatisfy(
            day -> {
              Instant due = START.plus(Duration.ofDays(day)).plus(Duration.ofHours(9));
              assertThat(worked.get(day)).isBetween(due, due.plusSeconds(30));
              assertThat(task(caxton, "s/" + due.toEpochMilli()).getState())
                  .isEqualTo(TaskState.TASK_STATE_COMPLETED);
            });
  }

  @Test
  void shouldRetryWhenTheTimeHasCome(TestCluster caxton) {
    // given
    AtomicInteger attempts = new AtomicInteger();
    try (Agent agent =
        agent(
            caxton,
            task -> {
              if (attempts.incrementAndGet() < 3) {
                throw new IllegalStateException("not yet");
              }
              return ByteString.EMPTY;
            })) {
      String id =
          submit(
              caxton,
              NewTask.newBuilder()
                  .setRetry(
                      RetryPolicy.newBuilder()
                          .setBackoffInitialMillis(3_600_000)
                          .setBackoffMaxMillis(3_600_000)));

      // when, then
      caxton.advance(Duration.ofMinutes(30));
      assertThat(attempts).hasValue(1);
      caxton.advance(Duration.ofHours(3));
      assertThat(attempts).hasValue(3);
      assertThat(task(caxton, id).getState()).isEqualTo(TaskState.TASK_STATE_COMPLETED);
    }
  }

  @Test
  void shouldEndTheLeaseOfWhoeverOnlyMadeCalls(TestCluster caxton) {
    // given
    AgentEpoch worker =
        AgentEpoch.of(
            caxton
                .client()
                .agents()
                .register(RegisterAgentRequest.newBuilder().setAgentId("w").build())
                .join());
    String id = submit(caxton, NewTask.newBuilder());
    caxton.client().tasks().of(worker).claim(ClaimTasksRequest.newBuilder().build()).join();
    assertThat(task(caxton, id).getState()).isEqualTo(TaskState.TASK_STATE_RUNNING);

    // when
    caxton.advance(Duration.ofMinutes(2));

    // then
    assertThat(agentState(caxton, "w")).isEqualTo(AgentState.AGENT_STATE_LOST);
    assertThat(task(caxton, id).getState()).isEqualTo(TaskState.TASK_STATE_PENDING);
  }

  @Test
  void shouldLoseAnAgentThatIsSilenced(TestCluster caxton) {
    try (Agent agent =
        Agent.builder(caxton.client())
            .id("a")
            .comesBack(false)
            .handler(task -> ByteString.EMPTY)
            .start()) {
      caxton.silence("a");
      caxton.advance(Duration.ofMinutes(1));
      assertThat(agentState(caxton, "a")).isEqualTo(AgentState.AGENT_STATE_LOST);
      assertThat(agent.stopped().join().kind()).isEqualTo(StopReason.Kind.AGENT_LOST);
    }
  }

  @Test
  void shouldGoOnWithoutAHandlerThatHangs() {
    CountDownLatch end = new CountDownLatch(1);
    try (TestCluster caxton = TestCluster.builder().patience(Duration.ofMillis(200)).start();
        Agent agent =
            agent(
                caxton,
                task -> {
                  end.await();
                  return ByteString.EMPTY;
                })) {
      String id =
          submit(caxton, NewTask.newBuilder().setRetry(RetryPolicy.newBuilder().setAttemptsMax(1)));
      caxton.advance(Duration.ofHours(1));
      assertThat(task(caxton, id).getState()).isEqualTo(TaskState.TASK_STATE_DEAD);
      end.countDown();
    }
  }

  @Test
  void shouldRunBesideOthersAndLeaveNothingBehind() {
    // given
    List<TestCluster> clusters = IntStream.range(0, 3).mapToObj(i -> TestCluster.start()).toList();
    assertThat(clusters.stream().map(TestCluster::address)).doesNotHaveDuplicates();
    clusters.getFirst().advance(MONTH);
    assertThat(clusters.getLast().now()).isBefore(Instant.now().plusSeconds(1));

    // when
    clusters.forEach(TestCluster::close);
    clusters.forEach(TestCluster::close);

    // then
    await().untilAsserted(() -> assertThat(threads()).isEmpty());
  }

  @Test
  void shouldSayWhyItDoesNotGoBack(TestCluster caxton) {
    assertThatThrownBy(() -> caxton.advance(Duration.ofSeconds(-1)))
        .hasMessageContaining("cannot advance by a negative duration");
  }

  private static List<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("caxton-") || name.startsWith("grpc-"))
        .toList();
  }

  private static Agent agent(TestCluster caxton, TaskHandler handler) {
    return Agent.builder(caxton.client()).id("a").handler(handler).start();
  }

  private static void put(TestCluster caxton, String cron, Overlap overlap) {
    Schedule schedule =
        Schedule.newBuilder()
            .setId("s")
            .setSpec(
                ScheduleSpec.newBuilder()
                    .setCron(ScheduleSpec.Cron.newBuilder().setExpression(cron)))
            .setOverlap(overlap)
            .setTask(NewTask.newBuilder())
            .build();
    caxton.client().schedules().put(schedule, OptionalLong.empty()).join();
  }

  private static Schedule schedule(TestCluster caxton) {
    return caxton
        .client()
        .schedules()
        .get("s", ReadOptions.getDefaultInstance())
        .join()
        .getSchedule();
  }

  private static String submit(TestCluster caxton, NewTask.Builder task) {
    return caxton.client().tasks().submit(task.build()).join().getTaskId();
  }

  private static Task task(TestCluster caxton, String id) {
    return caxton.client().tasks().get(id, ReadOptions.getDefaultInstance()).join().getTask();
  }

  private static AgentState agentState(TestCluster caxton, String id) {
    return caxton
        .client()
        .agents()
        .get(id, ReadOptions.getDefaultInstance())
        .join()
        .getAgent()
        .getState();
  }
}
