import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.durable.Ask;
import io.caxton.client.durable.DurableRun;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.StepFailed;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;

/** The same as worker.py. It serves until its input ends. */
public final class EncryptedWorker {
  record Text(String value) {}

  static String everything(DurableRun run, String text) throws Exception {
    Workflow<String, String> upper = Workflow.of("upper", String.class, String.class);
    run.effect(
        "pay",
        String.class,
        call -> {
          System.out.println("paid");
          return text;
        });
    run.say(text);
    try {
      run.step(
          "broken",
          String.class,
          () -> {
            throw new FinalFailure(text);
          });
    } catch (StepFailed failed) {
      if (!failed.getMessage().contains(text)) {
        throw failed;
      }
    }
    run.onCancel("undo", upper, text);
    String child = run.call("child", upper, text);
    String answer = run.ask("ask", Ask.of(text).permits(text)).text();
    String signal;
    try {
      signal = run.signal("go", "go", String.class);
    } catch (RuntimeException failed) {
      signal = "the handler saw an error";
    }
    run.say(signal);
    return child + answer + signal;
  }

  public static void main(String[] args) throws Exception {
    try (CaxtonClient client = CaxtonClient.builder().build();
        Worker worker =
            Worker.builder(client)
                .handle(
                    Workflow.of("everything", String.class, String.class),
                    EncryptedWorker::everything)
                .handle(
                    KeyedAgent.of("texts", Text.class, new Text(""))
                        .method("append", String.class, String.class),
                    (run, state, more) -> state.update(old -> new Text(old.value + more)).value)
                .start()) {
      System.in.read();
    }
  }
}
