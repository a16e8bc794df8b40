package io.caxton.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.http.HttpNode.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpInputTest {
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

  @Test
  void shouldMergeTheQueryOfAPostWithItsBody() throws Exception {
    http.post("tasks/submit", "{'tasks':[{'id':'home','queue':'p'}]}").expect(200);
    http.post("tasks/submit?fleet=staging", "{'tasks':[{'id':'away','queue':'p'},{}]}").expect(200);
    Response preview =
        http.post(
            "tasks/change?preview=true&fleet=staging&filter.queue=p",
            "{'fleet':'staging','change':'PURGE','filter':{'states':['PENDING']}}");
    assertThat(preview.at("matching")).isEqualTo("1");
    http.get("tasks/get?task_id=home").expect(200);
    http.get("tasks/get?taskId=away&fleet=staging").expect(200);
  }

  @Test
  void shouldReadTheBodyOfAGet() throws Exception {
    http.post("tasks/submit", "{'fleet':'f','tasks':[{'id':'in-f'}]}").expect(200);
    http.send("GET /v1/tasks/get?task_id=in-f", "{\"fleet\":\"f\"}").expect(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      textBlock =
          """
          tasks/change?preview=true | {'change':'PURGE','preview':false} | preview: is given twice
          tasks/change?dry_run=true | {'change':'PURGE'} | dry_run: is not a field
          tasks/list?fleet=a&fleet=b | {} | fleet: is given twice
          tasks/list?fleet | {} | fleet: has no value
          tasks/list?filter.states=DEAD | {'filter':{'states':['PENDING']}} | filter.states: is given twice
          tasks/list?filter.id_prefix=%FC | {} | 0xFC
          tasks/list?filter.id_prefix=%ED%A0%80 | {} | not valid UTF-8
          tasks/list?filter.id_prefix=5% | {} | percent-encoded
          tasks/list?payloads=jsno | {} | json, text or base64
          tasks/list | {'fleet':'a','fleet':'b'} | fleet: is given twice
          tasks/get | {'task_id':'a','taskId':'b'} | taskId: is given twice
          tasks/submit | {'tasks':[{'payload':'YQ==','payload_text':'b'}]} | is given twice
          tasks/submit | {'tasks':[{},{'id':'a','id':'b'}]} | tasks[1].id: is given twice
          tasks/submit | {'tasks':[{'payload_text':'Müller'}]} | not valid UTF-8
          tasks/submit | {'tasks':[{'payload_text':'\\ud83d'}]} | tasks[0].payload_text: has a lone
          """)
  void shouldRejectAmbiguousInput(String call, String body, String message) throws Exception {
    assertThat(http.post(call, body).expect(400).at("message")).contains(message);
  }

  @Test
  void shouldRejectHeadersThatItCannotHonour() throws Exception {
    String task = "{'tasks':[{}]}";
    http.post("tasks/submit", task, "Content-Encoding: br").expect(415);
    http.post("tasks/submit", task, "Content-Encoding: gzip").expect(400);
    http.post("tasks/submit", task, "Content-Type: application/json; charset=utf-9").expect(415);
    http.post("tasks/submit", task, "Idempotency-Key: a", "Idempotency-Key: b").expect(400);
    http.post("tasks/submit", task, "If-Match: 3").expect(400);
    http.get("watch", "Last-Event-ID: x").expect(400);
  }

  @Test
  void shouldDecodeWhatTheHeadersDeclare() throws Exception {
    http.send(
            "POST /v1/tasks/submit",
            gzip("{\"tasks\":[{\"id\":\"latin\",\"payload_text\":\"Müller\"}]}"),
            "Content-Encoding: gzip",
            "Content-Type: text/plain; charset=ISO-8859-1")
        .expect(200);
    assertThat(http.get("tasks/get?task_id=latin&payloads=text").at("task.payload_text"))
        .isEqualTo("Müller");
    http.send("POST /v1/tasks/list", gzip(" ".repeat(5 << 20)), "Content-Encoding: gzip")
        .expect(413);
  }

  private static String gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  @Test
  void shouldSendAndReadPayloadsAsJson() throws Exception {
    String json = "{\"n\":12345678901234567890123,\"price\":1.10,\"none\":null,\"a\":[\"<\"]}";
    http.post(
            "tasks/submit?fleet=json",
            "{'tasks':[{'id':'j','payload':"
                + json
                + "},{'payload_json':'hi'},{'payload_text':'hi'},{'payload':'/w=='}]}")
        .expect(200);
    http.post("agents/register?fleet=json", "{'agent_id':'a','lease_millis':300000}").expect(200);
    Response claim =
        http.post(
            "tasks/claim?fleet=json&payloads=json", "{'agent_id':'a','epoch':1,'max_tasks':4}");
    assertThat(claim.at("grants.0.payload_json")).isEqualTo(json);
    assertThat(claim.at("grants.1.payload_json")).isEqualTo("hi");
    assertThat(claim.at("grants.2.payload_text")).isEqualTo("hi");
    assertThat(claim.at("grants.3.payload")).isEqualTo("/w==");
    http.post(
            "tasks/complete?fleet=json",
            "{'agent_id':'a','epoch':1,'completions':[{'task_id':'j','fence':"
                + claim.at("grants.0.fence")
                + ",'result':[1]}]}")
        .expect(200);
    assertThat(http.get("tasks/get?fleet=json&task_id=j&payloads=json").at("task.result_json"))
        .isEqualTo("[1]");
    assertThat(http.get("tasks/get?fleet=json&task_id=j").at("task.result")).isEqualTo("WzFd");
  }

  @Test
  void shouldDescribeAuthenticationAndAllFormsOfInput() throws Exception {
    Response api = http.send("GET /openapi.json", "");
    assertThat(api.at("components.securitySchemes.bearer.scheme")).isEqualTo("bearer");
    assertThat(api.at("paths./v1/tasks/list.get.parameters")).contains("filter.queue");
    assertThat(api.at("paths./v1/values/update.post.parameters")).contains("Idempotency-Key");
    assertThat(api.at("components.schemas.NewTask.properties"))
        .contains("payload_text", "payload_json");
  }

  @Test
  void shouldServePipelinedAndChunkedRequestsInOrder() throws Exception {
    String head = " HTTP/1.1\r\nHost: localhost\r\n";
    String responses =
        http.exchange(
            "HEAD /"
                + head
                + "\r\nPOST /v1/nothing"
                + head
                + "Content-Length: 2\r\n\r\n{}POST /v1/tasks/list"
                + head
                + "Expect: 100-continue\r\n"
                + "Transfer-Encoding: chunked\r\n\r\n"
                + "1\r\n"
                + "{\r\n"
                + "1\r\n"
                + "}\r\n"
                + "0\r\n\r\n");
    assertThat(responses)
        .containsSubsequence("1.1 200", "1.1 404", "1.1 100", "1.1 200", "next_page_token")
        .doesNotContain("app.js");
  }

  @Test
  void shouldQueueABurstOfConnections() throws Exception {
    List<SocketChannel> burst = new ArrayList<>();
    InetSocketAddress address = http.address();
    try {
      for (int i = 0; i < 120; i++) {
        burst.add(SocketChannel.open());
        burst.getLast().configureBlocking(false);
      }
      for (SocketChannel socket : burst) {
        socket.connect(address);
      }
      // The kernel completes these alone. One that it dropped is sent again only after a second.
      for (SocketChannel socket : burst) {
        try (Selector selector = Selector.open()) {
          socket.register(selector, SelectionKey.OP_CONNECT);
          assertThat(socket.finishConnect() || selector.select(700) > 0).isTrue();
        }
      }
    } finally {
      for (SocketChannel socket : burst) {
        socket.close();
      }
    }
  }
}
