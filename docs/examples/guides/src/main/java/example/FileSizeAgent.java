package example;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.client.agent.Agent;
import io.caxton.client.store.ObjectStore;
import java.nio.file.Path;

/** Reports the size of payloads that are kept in the folder "objects". */
public final class FileSizeAgent {
  static Agent start(CaxtonClient client) {
    return Agent.builder(client)
        .id("sizer")
        .queues("files")
        .handler(task -> ByteString.copyFromUtf8(task.payload().size() + " bytes"))
        .start();
  }

  public static void main(String[] addresses) {
    ObjectStore store = ObjectStore.folder(Path.of("objects"));
    try (CaxtonClient client =
        CaxtonClient.builder().addresses(addresses).store(store, 65_536).build()) {
      start(client).awaitStopped();
    }
  }
}
