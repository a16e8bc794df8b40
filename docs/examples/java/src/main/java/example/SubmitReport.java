package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.v1.NewTask;
import io.caxton.v1.Task;
import java.time.Duration;

/** Submits one task to the queue "reports" and prints its result. */
public final class SubmitReport {
  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      NewTask task =
          NewTask.newBuilder()
              .setId("march")
              .setQueue("reports")
              .setPayload(ByteString.copyFromUtf8("sales in March"))
              .build();
      client.tasks().submit(task).join();
      Task finished = client.tasks().await("march", Duration.ofSeconds(30)).join();
      System.out.println(finished.getState() + ": " + finished.getResult().toStringUtf8());
    }
  }
}
