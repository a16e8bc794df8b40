package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.testkit.CaxtonExtension;
import io.caxton.testkit.TestCluster;
import io.caxton.v1.NewTask;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(CaxtonExtension.class)
class SumAgentTest {
  @Test
  void keepsItsSumAcrossARestart(TestCluster caxton) {
    CaxtonClient client = caxton.client();
    try (var agent = SumAgent.start(client)) {
      assertEquals("sum 5", add(client, "5"));
    }
    try (var agent = SumAgent.start(client)) {
      assertEquals("sum 12", add(client, "7"));
    }
  }

  private static String add(CaxtonClient client, String number) {
    ByteString payload = ByteString.copyFromUtf8(number);
    NewTask task = NewTask.newBuilder().setQueue("numbers").setPayload(payload).build();
    String id = client.tasks().submit(task).join().getTaskId();
    return client.tasks().await(id, Duration.ofSeconds(30)).join().getResult().toStringUtf8();
  }
}
