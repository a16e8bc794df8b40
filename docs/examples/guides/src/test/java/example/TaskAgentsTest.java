package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.CaxtonClient;
import io.caxton.client.run.Budgets;
import io.caxton.client.store.ObjectStore;
import io.caxton.v1.ReadPartsRequest;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskAgentsTest extends ExampleTestBase {
  @Test
  void shouldRepeatAPaymentWhoseResponseWasLost() {
    closing(PaymentAgent.start(client));
    assertThat(result(submit(task("payments", "950")))).isEqualTo("paid");
  }

  @Test
  void shouldRejectAReleaseThatIsNotApprovedInTime() {
    closing(ReleaseAgent.start(client));
    String id = submit(task("releases", "v7"));
    assertThat(openQuestion().getDebtor()).isEqualTo("on-call");
    caxton.advance(Duration.ofDays(2));
    assertThat(openQuestion().getDebtor()).isEqualTo("team-lead");
    caxton.advance(Duration.ofDays(2));
    assertThat(result(id)).isEqualTo("rejected");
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
    result(submit(task("summaries", "text")));
    assertThat(budget().getSpent()).isEqualTo(1_200);
  }

  @Test
  void shouldRememberEarlierNotes() {
    closing(NotesAgent.start(client));
    result(submit(task("notes", "tea").setId("001")));

    assertThat(result(submit(task("notes", "milk").setId("002")))).isEqualTo("milk, tea");
  }

  @Test
  void shouldStreamItsResult() {
    closing(StreamingAgent.start(client));
    String id = submit(task("stories", ""));
    ReadPartsRequest request = ReadPartsRequest.newBuilder().setTaskId(id).build();
    client.runs().follow(request, part -> calls.add(part.getBody().toStringUtf8())).join();
    assertThat(String.join("", calls)).isEqualTo("Once upon a time.\n").isEqualTo(result(id));
  }

  @Test
  void shouldReadALargePayload(@TempDir Path objects) {
    CaxtonClient storing =
        closing(caxton.newClient().store(ObjectStore.folder(objects), 65_536).build());
    closing(FileSizeAgent.start(storing));
    storing.tasks().submit(task("files", "x".repeat(5_000_000)).setId("big").build()).join();
    assertThat(result("big")).isEqualTo("5000000 bytes");
  }
}
