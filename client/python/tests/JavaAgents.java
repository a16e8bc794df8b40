import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.StatefulAgent;
import io.caxton.client.durable.KeyedAgent;
import io.caxton.client.durable.KeyedMethod;
import io.caxton.client.durable.TypedState;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.store.ObjectStore;
import java.nio.file.Path;

/** Serves the agents of test_java_agents.py until its input ends. */
public final class JavaAgents {
  record Text(String value) {}

  public static void main(String[] args) throws Exception {
    KeyedMethod<Text, String, Text> append =
        KeyedAgent.of("texts", Text.class, new Text("")).method("append", String.class, Text.class);
    TypedState<Text, String> log =
        TypedState.of(
            "1", Text.class, String.class, new Text(""), (old, more) -> new Text(old.value + more));
    try (CaxtonClient client =
            CaxtonClient.builder()
                .addresses(args[0])
                .fleet(args[1])
                .store(ObjectStore.folder(Path.of(args[2])), 256)
                .build();
        Worker worker =
            Worker.builder(client)
                .handle(append, (run, state, more) -> state.update(t -> new Text(t.value + more)))
                .handle(
                    Workflow.of("relay", String.class, Text.class),
                    (run, key) ->
                        run.call(
                            "back",
                            KeyedAgent.of("python", Text.class, new Text(""))
                                .method("enter", Void.class, Text.class)
                                .forKey(key),
                            null))
                .start();
        StatefulAgent<Text> agent =
            StatefulAgent.builder(client, log)
                .id("log")
                .onMessage(
                    log.messageHandler(
                        String.class,
                        (state, more, step) -> {
                          step.event(more);
                          step.reply(state);
                          step.untyped().checkpoint();
                        }))
                .start()) {
      System.in.read();
    }
  }
}
