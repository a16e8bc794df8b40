package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.http.HttpNode.Response;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpRetryTest {
  @TempDir static Path directory;
  private static HttpNode http;

  @BeforeAll
  static void start() {
    http = new HttpNode(directory);
  }

  @AfterAll
  static void stop() {
    http.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PURGE", "CANCEL"})
  void shouldApplyABulkChangeOnce(String change) throws Exception {
    String fleet = "?fleet=" + change.toLowerCase(Locale.ROOT);
    String call = "tasks/change" + fleet;
    String key = "Idempotency-Key: " + change;
    String body = "{'change':'" + change + "','page':{'size':2}}";
    http.post(call, body, key + "-empty").expect(200);
    http.post("tasks/submit" + fleet, "{'tasks':[{},{},{}]}").expect(200);
    assertThat(http.post(call, body, key + "-empty").at("changed")).isEqualTo("0");
    http.post(call + "&preview", body, key).expect(200);
    Response first = http.post(call, body, key);
    String next =
        call
            + "&page.token="
            + URLEncoder.encode(first.at("next_page_token"), StandardCharsets.UTF_8);
    assertThat(http.post(next, body, key).at("changed")).isEqualTo("1");
    http.post("tasks/submit" + fleet, "{'tasks':[{'id':'later'}]}").expect(200);

    assertThat(http.post(call, body, key).body())
        .isEqualTo(first.body().replace("\"replayed\": false", "\"replayed\": true"));
    assertThat(http.post(next, body, key).at("applied.replayed")).isEqualTo("true");
    assertThat(http.get("tasks/get" + fleet + "&task_id=later").at("task.state"))
        .endsWith("PENDING");
    http.post(call + "&filter.queue=other", body, key).expect(409);
  }

  @Test
  void shouldSubmitOnceAndWaitForTheResult() throws Exception {
    String call = "tasks/execute?fleet=execute&payloads=text";
    String agent = "?fleet=execute&agent_id=a&epoch=1";
    String key = "Idempotency-Key: execute";
    http.post(call, "{'task':{},'wait_millis':60001}").expect(400);
    assertThat(http.post(call, "{'task':{'id':'a b'}}").at("field")).isEqualTo("task.id");
    Response timedOut = http.post(call, "{'task':{},'wait_millis':1}", key);
    assertThat(timedOut.at("finished")).isEqualTo("false");

    FutureTask<Response> waiting = new FutureTask<>(() -> http.post(call, "{'task':{}}", key));
    Thread.startVirtualThread(waiting);
    http.post("agents/register?fleet=execute", "{'agent_id':'a','lease_millis':300000}")
        .expect(200);
    String fence = http.post("tasks/claim" + agent, "").at("grants.0.fence");
    http.post(
            "tasks/complete" + agent,
            "{'completions':[{'task_id':'%s','fence':%s,'result_text':'done'}]}"
                .formatted(timedOut.at("task_id"), fence))
        .expect(200);

    assertThat(waiting.get().at("finished")).isEqualTo("true");
    assertThat(waiting.get().at("task.result_text")).isEqualTo("done");
    assertThat(http.get("tasks/count?fleet=execute").at("count")).isEqualTo("1");
  }

  @Test
  void shouldRejectAWritesKeyOnAnOperationOutsideTheLog() throws Exception {
    String key = "Idempotency-Key: write";
    http.post("tasks/submit", "{'tasks':[{}]}", key).expect(200);
    http.post("sessions/open", "", key).expect(409);
    assertThat(http.post("tasks/submit", "{'tasks':[{}]}", key).at("applied.replayed"))
        .isEqualTo("true");
  }

  @Test
  void shouldReplayOperationsOutsideTheLog() throws Exception {
    Response first = http.post("cluster/take-snapshot", "", "Idempotency-Key: snap").expect(200);
    http.post("tasks/submit", "{'tasks':[{}]}").expect(200);
    assertThat(http.post("cluster/take-snapshot", "", "Idempotency-Key: snap").body())
        .isEqualTo(first.body());
    http.post("sessions/open", "", "Idempotency-Key: snap").expect(409);
    http.post("tasks/submit", "{'tasks':[{}]}", "Idempotency-Key: snap").expect(409);
    String session = http.post("sessions/open", "", "Idempotency-Key: open").at("session_id");
    assertThat(http.post("sessions/open", "", "Idempotency-Key: open").at("session_id"))
        .isEqualTo(session);
  }

  @Test
  void shouldRejectADifferentValueUpdateWithTheSameKey() throws Exception {
    String add = "{'updates':[{'name':'stock','changes':[{'field':'sold','add':3}]}]}";
    http.post("values/declare", "{'name':'stock','fields':[{'field':'sold','rule':'COUNTER'}]}")
        .expect(200);
    http.post("values/update", add, "Idempotency-Key: add").expect(200);
    assertThat(http.post("values/update", add, "Idempotency-Key: add").at("applied.replayed"))
        .isEqualTo("true");
    http.post("values/update", add.replace('3', '5'), "Idempotency-Key: add").expect(409);
  }

  @Test
  void shouldKeepTheTraceOfTheFirstTry() throws Exception {
    String first = "00-" + "a".repeat(32) + "-" + "1".repeat(16) + "-01";
    String second = "traceparent: " + first.replace('a', 'b');
    String task = "{'fleet':'traced','tasks':[{'id':'t','outcome_to':'a'}]}";
    http.post("agents/register", "{'fleet':'traced','agent_id':'a','lease_millis':300000}")
        .expect(200);
    http.post(
            "tasks/submit",
            task,
            "Idempotency-Key: t",
            "traceparent: " + first,
            "tracestate: a=1",
            "tracestate: b=2")
        .expect(200);
    assertThat(http.post("tasks/submit", task, "Idempotency-Key: t", second).at("applied.replayed"))
        .isEqualTo("true");
    assertThat(http.post("tasks/submit", task, second).expect(200).body())
        .doesNotContain("refusal");
    Response claim = http.post("tasks/claim", "{'fleet':'traced','agent_id':'a','epoch':1}");
    assertThat(claim.at("grants.0.traceparent")).isEqualTo(first);
    assertThat(claim.at("grants.0.tracestate")).isEqualTo("a=1,b=2");
    assertThat(http.post("tasks/submit", task, "traceparent: junk").expect(200).head())
        .containsIgnoringCase("Caxton-Warning");
  }

  @Test
  void shouldResumeAJournal() throws Exception {
    http.post("agents/register", "{'agent_id':'j','lease_millis':300000}").expect(200);
    assertThat(http.get("events/read?agent_id=j").body()).contains("id: 0\n");
    http.get("events/read?agent_id=j", "Last-Event-ID: 0").expect(204);
    http.post(
            "events/append",
            "{'agent_id':'j','epoch':1,'events':[{'body_text':'one'},{'body_text':'two'}]}")
        .expect(200);
    assertResumes("events/read?agent_id=j");
    http.get("events/read?agent_id=j&to_seq=1", "Last-Event-ID: 1").expect(204);
  }

  @Test
  void shouldResumeAConversation() throws Exception {
    http.post("agents/register", "{'agent_id':'c','lease_millis':300000}").expect(200);
    http.post("conversations/open?agent_id=c&epoch=1", "{'conversation_id':'c'}").expect(200);
    for (String text : List.of("one", "two")) {
      http.post(
              "messages/send",
              "{'agent_id':'c','epoch':1,'messages':[{'conversation_id':'c','to_agent':'c','performative':'INFORM','body_text':'"
                  + text
                  + "'}]}")
          .expect(200);
    }
    assertResumes("conversations/read-history?conversation_id=c");
  }

  @Test
  void shouldResumeThePartsOfARun() throws Exception {
    String agent = "?fleet=parts&agent_id=a&epoch=1";
    http.post("agents/register?fleet=parts", "{'agent_id':'a','lease_millis':300000}").expect(200);
    http.post("tasks/submit?fleet=parts", "{'tasks':[{'id':'t'}]}").expect(200);
    String grant =
        "'task_id':'t','fence':" + http.post("tasks/claim" + agent, "").at("grants.0.fence");
    for (String part :
        List.of("{'seq':1,'body_text':'one'}", "{'seq':2,'offset_bytes':3,'body_text':'two'}")) {
      http.post("runs/advance" + agent, "{'items':[{" + grant + ",'token':1,'part':" + part + "}]}")
          .expect(200);
    }
    http.post("tasks/complete" + agent, "{'completions':[{" + grant + "}]}").expect(200);
    assertResumes("runs/read-parts?fleet=parts&task_id=t");
  }

  @Test
  void shouldResumeACheckpoint() throws Exception {
    http.post("agents/register", "{'agent_id':'s','lease_millis':300000}").expect(200);
    String upload =
        "?agent_id=s&epoch=1&upload_id="
            + http.post("checkpoints/begin?agent_id=s&epoch=1", "").at("upload_id");
    http.post("checkpoints/put-checkpoint-chunk" + upload, "{'data_text':'ab'}").expect(200);
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(new byte[] {'a', 'b'});
    http.post(
            "checkpoints/finish" + upload,
            "{'schema_id':'s','size_bytes':2,'sha256':'"
                + Base64.getEncoder().encodeToString(digest)
                + "'}")
        .expect(200);
    assertThat(http.get("checkpoints/load?agent_id=s", "Last-Event-ID: 1:1").body())
        .contains("id: 1:2\n", "\"data\":\"Yg==\"");
    http.get("checkpoints/load?agent_id=s", "Last-Event-ID: 1:2").expect(204);
  }

  private static void assertResumes(String stream) throws IOException {
    assertThat(http.get(stream).body()).contains("id: 2\n", "event: end");
    assertThat(http.get(stream + "&payloads=text", "Last-Event-ID: 1").body())
        .contains("\"two\"")
        .doesNotContain("\"one\"");
    http.get(stream, "Last-Event-ID: 2").expect(204);
  }
}
