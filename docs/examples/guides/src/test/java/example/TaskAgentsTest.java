package example;

import static example.ReleaseAgent.DEPLOY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.DocumentBatch;
import io.caxton.client.Documents;
import io.caxton.client.durable.RunHandle;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.run.Budgets;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.Schedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskAgentsTest extends ExampleTestBase {
  @Test
  void shouldLookUpAPaymentWhoseResponseWasLost() {
    closing(PaymentAgent.start(client));
    assertThat(PaymentAgent.PAY.submit(client, 950).result()).isEqualTo("paid 950");
  }

  @Test
  void shouldRejectAReleaseThatIsNotApprovedInTime() throws Exception {
    closing(ReleaseAgent.start(client));
    RunHandle<String> handle = DEPLOY.submit(client, "v7");
    handle.awaitQuestion("approval", Duration.ofMinutes(1)).answer("yes");
    assertThat(handle.result()).isEqualTo("approved");

    RunHandle<String> unanswered = DEPLOY.submit(client, "v8");
    caxton.advance(Duration.ofDays(4));
    assertThat(unanswered.result()).isEqualTo("rejected");
  }

  @Test
  void shouldJoinTheResultsOfSubTasks() {
    closing(FanOutAgent.start(client));
    agent("words", task -> task.payload().concat(bytes("!")));
    assertThat(result(submit(task("sentences", "a b")))).isEqualTo("a! b!");
  }

  @Test
  void shouldChargeOnlyTheReportedUsage() {
    closing(MeteredAgent.start(client));
    client.budgets().put(Budgets.charge("acme", "tokens", 10_000), Duration.ZERO).join();
    MeteredAgent.SUMMARIZE.submit(client, "text").result();
    assertThat(budget().getSpent()).isEqualTo(1_200);
  }

  @Test
  void shouldChangeDocumentsTogether() {
    Documents documents = client.documents();
    long revision = documents.put("users/7/plan", "free").join();
    DocumentBatch batch =
        new DocumentBatch()
            .put("users/7/plan", "pro")
            .put("users/7/offer", "welcome", Duration.ofDays(7));
    documents.write(batch.ifRevision("users/7/plan", revision)).join();
    List<String> values = documents.scan("users/7/").map(d -> d.getValue().toStringUtf8()).toList();
    assertThat(values).containsExactly("welcome", "pro");
  }

  @Test
  void shouldStreamAndCallToolsInParallel() {
    closing(SupportAgent.start(client));
    RunHandle<String> handle = SupportAgent.SUPPORT.submit(client, "A7 and B2 arrived broken.");
    assertThat(StreamingAgent.read(handle)).isEqualTo("One moment. Done.");
    assertThat(handle.history().toString()).contains("turn-0/refund-0", "turn-0/refund-1");
  }

  @Test
  void shouldRunAFunctionOnASchedule() {
    Workflow<String, String> report = Workflow.of("report", String.class, String.class);
    closing(Worker.builder(client).handle(report, (run, topic) -> "a report on " + topic).start());
    Schedule.Builder nightly = Schedule.newBuilder().setId("nightly");
    nightly.getSpecBuilder().getCronBuilder().setExpression("30 2 * * *").setZone("Europe/Berlin");
    nightly.getTaskBuilder().setQueue("report").setPayload(ByteString.copyFromUtf8("\"sales\""));
    client.schedules().put(nightly.build(), OptionalLong.empty()).join();
    String result = report.handle(client, client.schedules().trigger("nightly").join()).result();
    assertThat(result).isEqualTo("a report on sales");
  }

  @Test
  void shouldStreamItsResult() {
    closing(StreamingAgent.start(client));
    assertThat(StreamingAgent.read(StreamingAgent.STORY.submit(client, null)))
        .isEqualTo("Once upon a time");
  }

  @Test
  void shouldReadALargePayload(@TempDir Path objects) {
    CaxtonClient storing =
        closing(caxton.newClient().store(ObjectStore.folder(objects), 65_536).build());
    closing(FileSizeAgent.start(storing));
    assertThat(FileSizeAgent.LENGTH.submit(storing, "x".repeat(5_000_000)).result())
        .isEqualTo(5_000_000);
  }
}
