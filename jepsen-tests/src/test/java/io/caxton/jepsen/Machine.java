package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.host.CleanupLog;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;

/** A machine with a network, files, users and a systemd of its own; see machine.sh. */
final class Machine implements AutoCloseable {
  private final String namespace;
  private final Path group;
  private final Process boot;

  /**
   * @param shared where its commands run
   */
  Machine(CleanupLog ledger, String name, Path shared) throws IOException {
    namespace = ledger.prefix() + "-" + name;
    ledger.note(CleanupLog.Kind.NETNS, namespace);
    Shell.run("ip", "netns", "add", namespace);
    group = Files.createDirectory(ownGroup().orElseThrow().resolve(namespace));
    boot =
        Shell.start(
            List.of(
                "sh",
                "-c",
                "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"",
                group.toString(),
                "nsenter",
                "--net=/run/netns/" + namespace,
                "unshare",
                "--pid",
                "--mount",
                "--uts",
                "--ipc",
                "--cgroup",
                "--kill-child",
                "sh",
                Path.of("src/test/resources/machine.sh").toAbsolutePath().toString(),
                Files.createDirectory(shared.resolve(name)).toString(),
                shared.toString()));
    Awaitility.await().until(() -> !boot.isAlive() || boot.children().anyMatch(Machine::listens));
    if (!boot.isAlive()) {
      throw new IOException(name + " did not boot: " + boot.inputReader().lines().toList());
    }
    run("ip link set lo up");
  }

  private static boolean listens(ProcessHandle init) {
    return init.info().command().orElse("").endsWith("systemd")
        && Files.exists(Path.of("/proc/" + init.pid() + "/root/run/systemd/private"));
  }

  /** This process's control group, below which each systemd gets one. */
  static Optional<Path> ownGroup() throws IOException {
    Optional<String> own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.startsWith("0::"))
            .findFirst();
    return Files.readAllLines(Path.of("/proc/mounts")).stream()
        .map(line -> line.split(" "))
        .filter(mount -> mount[2].equals("cgroup2"))
        .findFirst()
        .flatMap(mount -> own.map(line -> Path.of(mount[1], line.substring(3))))
        .filter(Files::isWritable);
  }

  /** A cable to the bridge in that namespace. */
  void plug(String center, String address) {
    Shell.run(
        "ip", "link", "add", "eth0", "netns", namespace, "type", "veth", "peer", "name", namespace,
        "netns", center);
    Shell.run("ip", "-n", center, "link", "set", namespace, "master", "br0", "up");
    run("ip addr add " + address + "/24 dev eth0 && ip link set eth0 up");
  }

  Shell.Result attempt(String script) {
    return Shell.attempt(
        "nsenter",
        "--all",
        "--target=" + boot.children().findFirst().orElseThrow().pid(),
        "env",
        "-i",
        "PATH=/usr/local/bin:/usr/sbin:/usr/bin",
        "bash",
        "-ec",
        "cd /shared\n" + script);
  }

  String run(String script) {
    Shell.Result result = attempt(script);
    assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
    return result.output();
  }

  @Override
  public void close() {
    boot.destroyForcibly();
    Awaitility.await()
        .until(() -> Shell.attempt("find", group.toString(), "-type", "d", "-delete").ok());
  }
}
