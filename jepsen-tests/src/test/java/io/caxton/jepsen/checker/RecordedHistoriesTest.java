package io.caxton.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.history.History;
import io.caxton.jepsen.workload.apart.MergeChecker;
import io.caxton.jepsen.workload.apart.SumsChecker;
import io.caxton.jepsen.workload.commit.CommitChecker;
import io.caxton.jepsen.workload.conversation.ConversationChecker;
import io.caxton.jepsen.workload.counter.CounterChecker;
import io.caxton.jepsen.workload.counter.CounterModel;
import io.caxton.jepsen.workload.dead.DeadChecker;
import io.caxton.jepsen.workload.documents.DocumentsModel;
import io.caxton.jepsen.workload.journal.JournalChecker;
import io.caxton.jepsen.workload.leases.EpochModel;
import io.caxton.jepsen.workload.leases.LeaseChecker;
import io.caxton.jepsen.workload.recovery.RecoveryChecker;
import io.caxton.jepsen.workload.register.RegisterModel;
import io.caxton.jepsen.workload.runs.RunChecker;
import io.caxton.jepsen.workload.sagas.SagaChecker;
import io.caxton.jepsen.workload.schedules.ScheduleChecker;
import io.caxton.jepsen.workload.set.SetChecker;
import io.caxton.jepsen.workload.tasks.KeyRules;
import io.caxton.jepsen.workload.watch.WatchChecker;
import io.caxton.jepsen.workload.workflows.WorkflowChecker;
import io.caxton.jepsen.workload.zombies.ZombieChecker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Shows each checker small histories made by hand, good and bad ones: a checker that is blind to
 * what a bad one is named for fails here. Names are checker.verdict.what.
 */
@Tag("jepsen")
class RecordedHistoriesTest {
  private static final Path FOLDER = Path.of("src/test/resources/histories");

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void shouldJudgeAsNamed(String name) {
    // given
    String[] words = name.split("\\.");
    Checker checker = checker(words[0]);

    // when
    Verdict verdict = checker.check(History.read(FOLDER.resolve(name)));

    // then
    Verdict.Answer expected =
        switch (words[1]) {
          case "good" -> Verdict.Answer.VALID;
          case "bad" -> Verdict.Answer.INVALID;
          default -> Verdict.Answer.UNKNOWN;
        };
    assertThat(verdict.answer()).as("%s", verdict).isEqualTo(expected);
    assertThat(verdict.anomalies().isEmpty()).isEqualTo(expected != Verdict.Answer.INVALID);
  }

  private static Checker checker(String name) {
    return switch (name) {
      case "register" -> new Linearizable(new RegisterModel());
      case "documents" -> new Linearizable(new DocumentsModel());
      case "counter" -> new Linearizable(new CounterModel());
      case "agent" -> new Linearizable(new EpochModel());
      case "exactly-once" -> new CounterChecker();
      case "set" -> new SetChecker();
      case "tasks" -> new TasksChecker(TasksChecker.DRIFT_PERCENT);
      case "sagas" -> new SagaChecker();
      case "runs" -> new RunChecker();
      case "workflows" -> new WorkflowChecker(WorkflowChecker.DRIFT_PERCENT);
      case "merge" -> new MergeChecker();
      case "sums" -> new SumsChecker();
      case "keys" -> new KeyRules();
      case "dead" -> new DeadChecker(3);
      case "schedules" -> new ScheduleChecker();
      case "leases" -> new LeaseChecker(TasksChecker.DRIFT_PERCENT);
      case "watch" -> new WatchChecker();
      case "journal" -> new JournalChecker();
      case "conversation" -> new ConversationChecker();
      case "recovery" -> new RecoveryChecker();
      case "commit" -> new CommitChecker();
      case "zombies" -> new ZombieChecker();
      case "history" -> new WellFormed();
      case "statistics" -> new Statistics();
      default -> throw new IllegalArgumentException(name);
    };
  }
}
