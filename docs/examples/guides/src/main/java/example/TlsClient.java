package example;

import io.caxton.client.CaxtonClient;
import io.caxton.client.TlsFiles;
import io.caxton.v1.NewTask;
import java.nio.file.Path;
import java.util.Optional;

/** Submits a task over mutual TLS, with certificate files from the working directory. */
public final class TlsClient {
  public static void main(String[] arguments) {
    CaxtonClient client =
        CaxtonClient.builder()
            .addresses("127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003")
            .tls(
                new TlsFiles(
                    Optional.of(Path.of("ca.pem")),
                    Optional.of(Path.of("orders.pem")),
                    Optional.of(Path.of("orders.key"))))
            .build();
    try (client) {
      System.out.println(client.tasks().submit(NewTask.getDefaultInstance()).join().getTaskId());
    }
  }
}
