package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.agent.TaskContext;
import io.caxton.v1.NewQuestion;
import java.time.Duration;
import java.util.List;

/** Asks for approval with reminders, an escalation and a default answer. */
public final class ReleaseAgent {
  static ByteString handle(TaskContext task) {
    NewQuestion question =
        NewQuestion.newBuilder()
            .setTo("on-call")
            .setText("Deploy to production?")
            .setPermits("deploy " + task.payload().toStringUtf8())
            .addAllChoices(List.of("yes", "no"))
            .setNoticeQueue("notices")
            .setRemindEveryMillis(Duration.ofHours(4).toMillis())
            .setEscalateAfterMillis(Duration.ofDays(1).toMillis())
            .setEscalateTo("team-lead")
            .setWithinMillis(Duration.ofDays(3).toMillis())
            .setDefaultAnswer("no")
            .build();
    String answer = task.recorded().ask("approval", question).getAnswer();
    return ByteString.copyFromUtf8(answer.equals("yes") ? "approved" : "rejected");
  }

  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("releaser")
        .queues("releases")
        .handler(ReleaseAgent::handle)
        .start();
  }

  public static void main(String[] addresses) {
    try (CaxtonClient client = CaxtonClient.builder().addresses(addresses).build()) {
      start(client).awaitStopped();
    }
  }
}
