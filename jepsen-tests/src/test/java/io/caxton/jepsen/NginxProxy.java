package io.caxton.jepsen;

import io.caxton.jepsen.host.Shell;
import io.caxton.jepsen.node.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;

/** An nginx that terminates TLS. It keeps the defaults that rewrite Host and buffer responses. */
final class NginxProxy implements AutoCloseable {
  private static final String CONFIGURATION =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      events {}
      http {
        access_log access.log;
        client_body_temp_path temp;
        proxy_temp_path temp;
        fastcgi_temp_path temp;
        uwsgi_temp_path temp;
        scgi_temp_path temp;
        server {
          listen 127.0.0.1:%d ssl;
          ssl_certificate %s;
          ssl_certificate_key %s;
          location / { proxy_pass http://%s; }
        }
      }
      """;

  private final int port = FreePorts.next();
  private final Process process;

  NginxProxy(Path folder, String upstream) throws IOException {
    Certificates own = Certificates.make(folder);
    Files.writeString(
        folder.resolve("nginx.conf"),
        CONFIGURATION.formatted(port, own.certificate(), own.key(), upstream));
    process =
        Shell.start(
            List.of(
                "nginx",
                "-p",
                folder.toAbsolutePath().toString(),
                "-c",
                "nginx.conf",
                "-e",
                "error.log"));
    // nginx writes this file after it has opened its port.
    Awaitility.await("nginx in " + folder).until(() -> Files.exists(folder.resolve("nginx.pid")));
  }

  String origin() {
    return "https://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
