package io.caxton.state.audit;

import static io.caxton.state.testing.TestAccess.as;
import static io.caxton.state.testing.TestAccess.enable;
import static io.caxton.state.testing.TestAccess.hash;
import static io.caxton.state.testing.TestAccess.named;
import static io.caxton.state.testing.TestAccess.put;
import static io.caxton.state.testing.TestAccess.secret;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.caxton.state.Commands;
import io.caxton.state.Inside;
import io.caxton.state.fleet.FleetView;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.request.ReadChecks;
import io.caxton.state.testing.TestReplica;
import io.caxton.state.view.OutcomeKey;
import io.caxton.v1.AnswerQuestionRequest;
import io.caxton.v1.AskQuestionRequest;
import io.caxton.v1.AuditEntry;
import io.caxton.v1.CancelTasksRequest;
import io.caxton.v1.ChangeFoundTasks;
import io.caxton.v1.Command;
import io.caxton.v1.Command.RequestCase;
import io.caxton.v1.FleetRole;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.NewQuestion;
import io.caxton.v1.PurgeQueueRequest;
import io.caxton.v1.Reply;
import io.caxton.v1.RoleBinding;
import io.caxton.v1.SteerQueueRequest;
import io.caxton.v1.TaskChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditLogTest {

  private final TestReplica replica = new TestReplica();

  @BeforeEach
  void raiseLevel() {
    replica.raiseLevel();
  }

  private static ListAuditEntriesRequest.Builder query() {
    return ListAuditEntriesRequest.newBuilder();
  }

  private List<AuditEntry> list(ListAuditEntriesRequest.Builder request) {
    List<AuditEntry> entries = new ArrayList<>();
    do {
      assertThat(ReadChecks.check(request.build())).isEmpty();
      var page = AuditReads.list(replica.machine.freeze(), request.build(), entry -> true);
      entries.addAll(page.getEntriesList());
      request.getPageBuilder().setSize(2).setToken(page.getNextPageToken());
    } while (!request.getPage().getToken().isEmpty());
    return entries;
  }

  private String targets(ListAuditEntriesRequest.Builder request) {
    return list(request).stream().map(AuditEntry::getTarget).collect(Collectors.joining());
  }

  private static String line(AuditEntry entry) {
    return String.join(" ", entry.getIdentity(), entry.getAction(), entry.getTarget())
        + entry.getDetailsList().stream()
            .map(detail -> " " + detail.getKey() + "=" + detail.getValue())
            .collect(Collectors.joining())
        + (entry.getErrorValue() == 0 ? "" : " " + entry.getError());
  }

  private long purge(String identity, String fleet, String queue) {
    replica.wallMillis++;
    return replica
        .apply(
            as(identity)
                .setPurgeQueue(PurgeQueueRequest.newBuilder().setFleet(fleet).setQueue(queue)))
        .position();
  }

  /** The text of other types either holds payloads or differs between protobuf versions. */
  @Test
  void shouldCopyOnlyNamesNumbersAndFlags() {
    for (CommandKind<?, ?> kind : Commands.kinds()) {
      RequestCase command = kind.name();
      for (String path : kind.audit().paths()) {

        Descriptor root =
            path.startsWith(Audit.REPLY) ? Reply.getDescriptor() : Command.getDescriptor();
        FieldDescriptor field = root.findFieldByNumber(command.getNumber());
        for (String name : path.replace(Audit.REPLY, "").split("[.]", -1)) {
          field = field.getMessageType().findFieldByName(name);
          assertThat(field).as("%s %s", command, path).isNotNull();
        }
        assertThat(
                field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    ? field.getMessageType().getName()
                    : field.getJavaType().name())
            .as("%s %s", command, path)
            .isIn("STRING", "INT", "LONG", "BOOLEAN", "ENUM", "RoleBinding", "MessageId");
      }
    }
  }

  @Test
  void shouldRecordAnswersOnceAndWithoutFreeText() {
    enable(replica);
    NewQuestion.Builder question =
        NewQuestion.newBuilder().setText("private").addApprovers("alice");
    replica.apply(
        as("agent")
            .setAskQuestion(
                AskQuestionRequest.newBuilder().setQuestionId("text").setQuestion(question)));
    replica.apply(
        as("agent")
            .setAskQuestion(
                AskQuestionRequest.newBuilder()
                    .setQuestionId("pay")
                    .setQuestion(question.addChoices("yes"))));
    AnswerQuestionRequest.Builder answer =
        AnswerQuestionRequest.newBuilder().setAnswer("YES").setNote("private");

    replica.apply(as("alice").setAnswerQuestion(answer.setQuestionId("text")));
    answer
        .setQuestionId("pay")
        .setBy("carol")
        .setCall(OutcomeKey.ofIdempotencyKey("k").keyedCall(1));
    Stream.of("bob", "alice", "alice")
        .forEach(who -> replica.apply(as(who).setAnswerQuestion(answer)));

    assertThat(list(query()))
        .map(AuditLogTest::line)
        .containsExactly(
            "alice AnswerQuestion pay answer=yes asked_by=agent claimed_by=carol",
            "bob AnswerQuestion pay PERMISSION_DENIED",
            "alice AnswerQuestion text asked_by=agent");
    assertThat(list(query().setAllFleets(true)).toString()).doesNotContain(hash(secret("root")));
  }

  @Test
  void shouldDescribeBatchesRolesAndClusterOperations() {
    replica.submit("a", "b", "c");
    replica.apply(
        as("bob").setCancelTasks(CancelTasksRequest.newBuilder().addTaskIds("a").addTaskIds("x")));
    replica.apply(
        as("bob")
            .setChangeFoundTasks(
                ChangeFoundTasks.newBuilder()
                    .addTaskIds("b")
                    .addTaskIds("c")
                    .addStates(replica.task("c").getState())
                    .setChange(TaskChange.TASK_CHANGE_CANCEL)));
    replica.apply(
        as("bob")
            .setSteerQueue(SteerQueueRequest.newBuilder().setQueue("default").setPaused(false)));
    replica.apply(
        put(named("bob").addRoles(RoleBinding.newBuilder().setRole(FleetRole.FLEET_ROLE_ADMIN)))
            .setIdentity("root"));
    replica.apply(
        as("root")
            .setRecordAudit(
                AuditEntry.newBuilder()
                    .setAction("ChangeMembers")
                    .setTarget("n3")
                    .setIdentity("bob")));

    assertThat(list(query().setAllFleets(true).setOldestFirst(true)))
        .map(AuditLogTest::line)
        .containsExactly(
            "bob CancelTasks a count=2 rejected=1 targets=a,x",
            "bob ChangeTasks b change=TASK_CHANGE_CANCEL changed=2 count=2 targets=b,c",
            "bob SteerQueue default paused=false",
            "root PutIdentity bob operator=false roles=default:admin",
            "root ChangeMembers n3");
    assertThat(list(query())).hasSize(3);
    assertThat(targets(query().setTarget("c"))).isEqualTo("b");
  }

  @Test
  void shouldStoreNothingInAClusterWithoutIdentities() {
    purge("", "", "a");

    assertThat(replica.machine.freeze().fleet(Fleets.CLUSTER)).isSameAs(FleetView.EMPTY);
  }

  @Test
  void shouldFilterAndPageInBothDirections() {
    long first = purge("alice", "", "a");
    purge("alice", "default2", "b");
    purge("bob", "default", "c");
    purge("alice", "", "d");
    purge("bob", "", "e");

    assertThat(targets(query().setAction("purgequeue"))).isEqualTo("edca");
    assertThat(targets(query().setAction("DeleteQueue"))).isEmpty();
    assertThat(targets(query().setOldestFirst(true).setAfterPosition(first))).isEqualTo("cde");
    assertThat(targets(query().setAfterPosition(Long.MAX_VALUE))).isEmpty();
    assertThat(targets(query().setIdentity("alice"))).isEqualTo("da");
    assertThat(targets(query().setIdentity("alice").setAllFleets(true))).isEqualTo("dba");
    assertThat(
            targets(
                query()
                    .setSinceWallMillis(replica.wallMillis - 2)
                    .setUntilWallMillis(replica.wallMillis)))
        .isEqualTo("dc");
  }

  @Test
  void shouldFindAnEntryBehindMoreRowsThanOnePageExamines() {
    for (int i = 0; i < 10_001; i++) {
      purge("alice", "", "q" + i);
    }

    assertThat(targets(query().setTarget("q0"))).isEqualTo("q0");
  }

  @Test
  void shouldDeleteABusyIdentitysOwnEntriesFirst() {
    AuditLog log = new AuditLog(Inside.replica(replica.machine), Commands::kind, 4, 2);
    String callers = "abbbbbcd";
    List<String> kept = new ArrayList<>();
    for (int i = 0; i < callers.length(); i++) {
      log.append(
          AuditEntry.newBuilder()
              .setPosition(i + 1L)
              .setIdentity(callers.substring(i, i + 1))
              .setTarget("" + i));
      kept.add(targets(query().setAllFleets(true).setOldestFirst(true)));
    }

    assertThat(kept).endsWith("045", "0456", "4567");
  }
}
