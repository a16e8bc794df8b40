package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.v1.AccessGrpc;
import io.caxton.v1.Call;
import io.caxton.v1.ExecuteTaskRequest;
import io.caxton.v1.GetCallerRequest;
import io.caxton.v1.GetCallerResponse;
import io.caxton.v1.MultiplexerGrpc;
import io.caxton.v1.NewTask;
import io.caxton.v1.OpenGrants;
import io.caxton.v1.StreamGrantsRequest;
import io.caxton.v1.TasksGrpc;
import io.caxton.v1.WatchRequest;
import io.caxton.v1.WatchResponse;
import io.caxton.v1.WatchesGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessEnforcementTest {
  @TempDir static Path directory;
  private static AccessNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new AccessNode(directory);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void shouldKeepStoredResponsesApartPerIdentity() throws IOException {
    String submit = "{'fleet': 'own', 'tasks': [{}]}";
    String id = "results.0.submitted.task_id";
    String key = "Idempotency-Key: same";
    String first = node.post("submitter", "tasks/submit", submit, key).at(id);
    assertThat(node.post("worker", "tasks/submit", submit, key).at(id)).isNotEqualTo(first);
    assertThat(node.post("submitter", "tasks/submit", submit, key).at(id)).isEqualTo(first);

    String sessionKey = "Idempotency-Key: session";
    String session = node.post("submitter", "sessions/open", "{}", sessionKey).at("session_id");
    assertThat(node.post("worker", "sessions/open", "{}", sessionKey).at("session_id"))
        .isNotEqualTo(session);
    assertThat(node.post("submitter", "sessions/open", "{}", sessionKey).at("session_id"))
        .isEqualTo(session);

    String numbered = "tasks/submit?call.sequence=1&call.first_open=1&call.session_id=" + session;
    node.post("submitter", numbered, submit).expect(200);
    assertThat(node.post("worker", numbered, submit).at("reason")).isEqualTo("SESSION_EXPIRED");
  }

  /** A command without the identity could not use its caller's session. */
  @Test
  void shouldStampTheCommandsThatServicesBuildThemselves() throws IOException {
    node.post("admin", "budgets/put?fleet=own", "{'limit': {'key': 'k', 'unit': 'u', 'amount': 1}}")
        .expect(200);
    node.post(
            "admin",
            "schedules/put?fleet=own",
            "{'schedule': {'id': 's', 'spec': {'every': {'every_millis': 86400000}}, 'task': {}}}")
        .expect(200);
    node.post(
            "admin",
            "tasks/change?fleet=own",
            "{'filter': {'queue': 'none'}, 'change': 'CANCEL'}",
            "Idempotency-Key: bulk")
        .expect(200);
    node.post(
            "worker",
            "recoveries/begin",
            "{'registration': {'fleet': 'own', 'agent_id': 'recovering'}}")
        .expect(200);
    String agent = "{'fleet': 'own', 'agent_id': 'a', 'epoch': %d}".formatted(register("a"));
    node.post("worker", "tasks/claim?queues=none", agent).expect(200);
    node.post("worker", "messages/receive", agent).expect(200);
    node.post("worker", "agents/renew?fleet=own", "{'renewals': [{'agent_id': 'a', 'epoch': 1}]}")
        .expect(200);
  }

  @Test
  void shouldRecordTheAuthenticatedIdentity() throws IOException {
    String question = "?fleet=own&question_id=pay";
    node.post("worker", "questions/ask" + question, "{'question': {'text': 'Pay?'}}").expect(200);
    assertThat(
            node.post("worker", "questions/answer" + question, "{'answer': 'yes'}")
                .expect(403)
                .at("message"))
        .contains("\"worker\"", "approver role", "\"own\"");
    node.post("approver", "questions/answer" + question, "{'answer': 'yes', 'by': 'another'}")
        .expect(200);
    assertThat(node.post("viewer", "questions/get" + question, "{}").at("question.answered_by"))
        .isEqualTo("approver");

    node.post("operator", "cluster/advance-clock", "{'millis': 1}").expect(200);
    String audit = "access/list-audit-entries?fleet=own&all_fleets=true&action=AdvanceClock";
    assertThat(node.post("operator", audit, "{}").at("entries.0.identity")).isEqualTo("operator");
    node.post("admin", audit, "{}").expect(403);
  }

  @Test
  void shouldLetAWorkerSetOnlyTheDefaultRetention() throws IOException {
    String revision =
        node.post("admin", "queues/put?fleet=own", "{'queue': {'name': 'q', 'running_max': 2}}")
            .at("queue.revision");
    String put =
        "queues/put?fleet=own&queue.name=q&queue.keep_payload=true&expected_revision=" + revision;
    String defaults = "{'queue': {'retention_millis': 604800000, 'running_max': 2}}";
    node.post("worker", put, "{'queue': {'retention_millis': 604800000}}").expect(403);
    node.post("worker", put, "{'queue': {'retention_millis': 1000, 'running_max': 2}}").expect(403);
    node.post("submitter", put, defaults).expect(403);
    node.post("worker", put, defaults).expect(200);
    node.post("worker", put, defaults).expect(409);
    node.post("worker", put.replace("revision=" + revision, "revision=0"), defaults).expect(403);
  }

  @Test
  void shouldDecideByTheContentOfARequest() throws IOException {
    node.post(
            "viewer",
            "tasks/change?fleet=own",
            "{'filter': {'queue': 'none'}, 'change': 'CANCEL', 'preview': true}")
        .expect(200);
    node.post("worker", "conversations/close?fleet=own", "{'as_operator': true}").expect(403);
    node.post("worker", "runs/discard-effect?fleet=own", "{'fence': 1}").expect(400);
    for (String fleet : List.of("", "default", "*", "OWN")) {
      node.post("admin", "tasks/list", "{'fleet': '" + fleet + "'}").expect(403);
    }
  }

  @Test
  void shouldServeOnlyProbesAndStaticFilesWithoutCredentials() throws IOException {
    node.http.send("GET /", "").expect(200);
    node.http.send("GET /health/ready", "").expect(200);
    node.http.send("GET /metrics", "").expect(401);
    node.http
        .send("GET /metrics", "", "Authorization: Bearer " + AccessNode.secret("admin"))
        .expect(401);
    node.http
        .send("GET /metrics", "", "Authorization: Bearer " + AccessNode.secret("operator"))
        .expect(200);
    HttpNode.Response unknown = node.post("mistyped", "tasks/list", "{}").expect(401);
    assertThat(unknown.head()).contains("Bearer");
    assertThat(unknown.body()).doesNotContain("mistyped");
    node.post("admin", "tasks/list?fleet=own", "{}", "Origin: https://other.example").expect(403);
  }

  @Test
  void shouldEndOpenCallsWhenTheRoleIsRemovedOrTheTokenRevoked() throws Exception {
    node.setRole("leaving", "worker");
    String token = node.createToken("leaving", 0);
    long epoch = register("leaving");
    var grants = TasksGrpc.newBlockingV2Stub(node.as("leaving")).streamGrants();
    grants.write(
        StreamGrantsRequest.newBuilder()
            .setOpen(
                OpenGrants.newBuilder()
                    .setFleet("own")
                    .setAgentId("leaving")
                    .setEpoch(epoch)
                    .addQueues("pushed")
                    .setCredit(5))
            .build());
    long session = Long.parseLong(node.post("leaving", "sessions/open", "{}").at("session_id"));
    Future<?> poll =
        TasksGrpc.newFutureStub(node.as("leaving"))
            .executeTask(
                ExecuteTaskRequest.newBuilder()
                    .setCall(Call.newBuilder().setSessionId(session).setSequence(1))
                    .setFleet("own")
                    .setTask(NewTask.newBuilder().setId("p").setQueue("pushed"))
                    .build());
    assertThat(grants.read().getGrantsCount()).isOne();
    var watch = watch("leaving");
    var calls = MultiplexerGrpc.newBlockingV2Stub(node.as("leaving")).streamCalls();
    calls.read();

    node.setRole("leaving", "viewer");
    assertEnds(grants, "PERMISSION_DENIED");
    assertThatThrownBy(poll::get).hasMessageContaining("may have been submitted");

    node.post("operator", "access/revoke-token?token_id=" + token, "{}").expect(200);
    assertEnds(watch, "UNAUTHENTICATED");
    assertEnds(calls, "UNAUTHENTICATED");
    Awaitility.await()
        .untilAsserted(
            () ->
                assertThat(
                        node.http
                            .send(
                                "GET /metrics",
                                "",
                                "Authorization: Bearer " + AccessNode.secret("operator"))
                            .body())
                    .containsPattern("(?m)^caxton_\\w*streams\\w* 0"));
  }

  @Test
  void shouldNotRunARequestThatEndsAfterTheRevocation() throws Exception {
    node.setRole("slow", "submitter");
    String token = node.createToken("slow", 0);
    ClientCall<GetCallerRequest, GetCallerResponse> call =
        node.as("slow")
            .newCall(
                AccessGrpc.getGetCallerMethod().toBuilder()
                    .setType(io.grpc.MethodDescriptor.MethodType.CLIENT_STREAMING)
                    .build(),
                CallOptions.DEFAULT);
    CompletableFuture<Status> ended = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(GetCallerRequest.getDefaultInstance());
    // A round trip on the same connection lets the message arrive first.
    AccessGrpc.newBlockingStub(node.as("slow")).getCaller(GetCallerRequest.getDefaultInstance());

    node.post("operator", "access/revoke-token?token_id=" + token, "{}").expect(200);
    call.halfClose();

    assertThat(ended.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
  }

  @Test
  void shouldEndAStreamWhenItsTokenExpires() throws Exception {
    node.setRole("brief", "viewer");
    node.createToken("brief", 60_000);
    var watch = watch("brief");
    node.post("operator", "cluster/advance-clock", "{'millis': 61000}").expect(200);
    assertEnds(watch, "expired at");
  }

  @Test
  void shouldHideIncidentsAndPagesOfOtherFleets() throws IOException {
    node.post(
            "operator",
            "access/put-identity",
            "{'identity': {'name': 'outsider', 'roles': [{'fleet': 'other', 'role': 'ADMIN'}]}}")
        .expect(200);
    node.createToken("outsider", 0);
    register("lost-1");
    register("lost-2");
    String page =
        node.post("viewer", "agents/list?fleet=own&page.size=1", "{}").at("next_page_token");
    node.post("outsider", "agents/list?fleet=other&page.token=" + page, "{}").expect(400);

    node.post("operator", "cluster/advance-clock", "{'millis': 70000, 'expire_leases': true}")
        .expect(200);
    Awaitility.await()
        .until(() -> node.post("viewer", "incidents/list", "{}").body().contains("own/"));
    assertThat(node.post("outsider", "incidents/list", "{}").expect(200).body())
        .doesNotContain("own/");
  }

  private static long register(String agent) throws IOException {
    return Long.parseLong(
        node.post("worker", "agents/register?fleet=own&lease_millis=60000&agent_id=" + agent, "{}")
            .at("agent.epoch"));
  }

  private static BlockingClientCall<?, WatchResponse> watch(String name) throws Exception {
    var watch =
        WatchesGrpc.newBlockingV2Stub(node.as(name))
            .watch(WatchRequest.newBuilder().setFleet("own").build());
    watch.read();
    return watch;
  }

  private static void assertEnds(BlockingClientCall<?, ?> stream, String why) {
    assertThatThrownBy(
            () -> {
              while (stream.read(4, TimeUnit.SECONDS) != null) {}
            })
        .hasMessageContaining(why);
  }
}
