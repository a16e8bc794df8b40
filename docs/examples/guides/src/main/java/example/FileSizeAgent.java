package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.durable.Worker;
import io.caxton.client.durable.Workflow;
import io.caxton.client.store.ObjectStore;
import java.nio.file.Path;

/** Reports the length of inputs that are kept in the folder "objects". */
public final class FileSizeAgent {
  static final Workflow<String, Integer> LENGTH =
      Workflow.of("length", String.class, Integer.class);

  static Worker start(CaxtonClient client) {
    return Worker.builder(client)
        .declareOptions()
        .handle(LENGTH, (run, text) -> text.length())
        .start();
  }

  public static void main(String[] addresses) {
    ObjectStore store = ObjectStore.folder(Path.of("objects"));
    start(CaxtonClient.builder().addresses(addresses).store(store, 65_536).build());
  }
}
