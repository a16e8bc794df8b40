package io.caxton.jepsen;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Made now by openssl, and signs for 127.0.0.1; all it signs is valid for these days. Named like
 * its folder: of two authorities of one name in one file, gRPC believes the last only.
 */
record Authority(Path folder, int days) {

  static Authority make(Path folder) {
    return make(folder, 1);
  }

  static Authority make(Path folder, int days) {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run(
        folder,
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            + " -days %d -subj /CN=%s -keyout ca.key -out ca.pem"
                .formatted(days, folder.getFileName()));
    return new Authority(folder, days);
  }

  Path certificate() {
    return folder.resolve("ca.pem");
  }

  /** A certificate with this common name. */
  Certificates issue(String name) {
    try {
      Files.writeString(
          folder.resolve("usage.ext"),
          "subjectAltName=IP:127.0.0.1,DNS:localhost\nextendedKeyUsage=serverAuth,clientAuth\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    run(
        folder,
        "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            + " -subj /CN=%s -keyout %s.key -out %s.csr".formatted(name, name, name));
    run(
        folder,
        "openssl x509 -req -in %s.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days %d"
                .formatted(name, days)
            + " -extfile usage.ext -out %s.pem".formatted(name));
    return new Certificates(
        certificate(), folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
  }

  private static void run(Path folder, String command) {
    try {
      Process process =
          new ProcessBuilder(List.of(command.split(" ")))
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(command + ":\n" + output);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }
}
