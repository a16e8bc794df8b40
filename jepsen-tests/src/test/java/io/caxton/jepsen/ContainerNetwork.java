package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.host.CleanupLog;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs containers on a bridge that has no connection to this machine's network. */
final class ContainerNetwork implements AutoCloseable {
  private final CleanupLog cleanup = CleanupLog.open();
  private final List<Container> started = new ArrayList<>();
  private final Map<String, String> names = new TreeMap<>();
  private final ContainerImage image;
  private final Path folder;
  private final String bridge;

  ContainerNetwork(ContainerImage image, Path folder) throws IOException {
    this.image = image;
    this.folder = folder;
    bridge = namespace("sw");
    ip(bridge, "link add br0 address 02:00:00:00:00:fe up type bridge");
    ip(bridge, "addr add 10.0.0.254/24 dev br0");
    publish("localhost", "127.0.0.1");
  }

  void publish(String name, String address) throws IOException {
    names.put(name, address);
    Files.write(
        hosts(),
        names.entrySet().stream().map(entry -> entry.getValue() + " " + entry.getKey()).toList());
  }

  Path hosts() {
    return folder.resolve("hosts");
  }

  Container start(ContainerSpec spec, int number) throws IOException {
    return start(spec, number, hosts());
  }

  /** The container's address ends in {@code number}. */
  Container start(ContainerSpec spec, int number, Path hosts) throws IOException {
    started.add(new Container("c" + started.size(), spec, number, hosts));
    return started.getLast();
  }

  /** Returns the status of an HTTP request. Like the kubelet, it does not verify the server. */
  String status(String... request) {
    List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + bridge));
    command.addAll(
        List.of("curl -q -sk --noproxy * -m 10 -o /dev/null -w %{http_code}".split(" ")));
    command.addAll(List.of(request));
    return Shell.attempt(command.toArray(String[]::new)).output();
  }

  private String namespace(String name) {
    String namespace = cleanup.prefix() + "-" + name;
    cleanup.note(CleanupLog.Kind.NETNS, namespace);
    Shell.run("ip", "netns", "add", namespace);
    return namespace;
  }

  private static void ip(String namespace, String words) {
    Shell.run(("ip -n " + namespace + " " + words).split(" "));
  }

  @Override
  public void close() {
    for (Container container : started) {
      container.process.children().forEach(ProcessHandle::destroyForcibly);
      container.process.destroyForcibly().onExit().join();
    }
    cleanup.close();
  }

  final class Container {
    private final String name;
    private final String address;
    private final ContainerSpec spec;
    private final Process process;

    private Container(String name, ContainerSpec spec, int number, Path hosts) throws IOException {
      this.name = name;
      this.spec = spec;
      address = "10.0.0." + number;
      String namespace = namespace(name);
      // A reused IP address keeps its MAC address, so that no ARP entry is stale.
      ip(
          namespace,
          "link add eth0 address 02:00:00:00:00:%02x type veth peer name %s netns %s"
              .formatted(number, name, bridge));
      ip(bridge, "link set " + name + " master br0 up");
      ip(namespace, "addr add " + address + "/24 dev eth0");
      ip(namespace, "link set eth0 up");
      ip(namespace, "link set lo up");
      Path limit = Files.writeString(folder.resolve(name + ".memory"), spec.memoryBytes() + "\n");
      List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + namespace));
      command.addAll(
          image.command(
              spec,
              List.of(
                  new ContainerSpec.Mount(hosts, "/etc/hosts", "ro"),
                  new ContainerSpec.Mount(limit, "/sys/fs/cgroup/memory.max", "ro"))));
      command.addAll(
          0,
          List.of(
              "sh",
              "-c",
              "exec \"$@\" < /dev/null > \"$0\" 2>&1",
              folder.resolve(name + ".log").toString()));
      process = Shell.start(command);
    }

    String address() {
      return address;
    }

    String log() throws IOException {
      Path file = folder.resolve(name + ".log");
      return Files.exists(file) ? Files.readString(file) : "";
    }

    /** The prefix that runs a command in this container. */
    List<String> enter() {
      List<String> command =
          new ArrayList<>(
              List.of(
                  "nsenter", "--target=" + first().pid(), "--net", "--mount", "--pid", "--root"));
      command.addAll(image.asUser(spec));
      return command;
    }

    Shell.Result exec(List<String> command) {
      return Shell.attempt(
          Stream.concat(enter().stream(), command.stream()).toArray(String[]::new));
    }

    String run(String script) {
      Shell.Result result = exec(List.of("bash", "-ec", script));
      assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
      return result.output();
    }

    /** Until then, the first process is still setting the container up. */
    void awaitProgram(String program) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () ->
                  process
                      .children()
                      .anyMatch(
                          child -> child.info().command().orElse("").endsWith("/" + program)));
    }

    /** Sends SIGTERM, and returns the log. */
    String stop() throws IOException, InterruptedException {
      first().destroy();
      return awaitExit(143);
    }

    /** Disappears without closing its connections. */
    void crash() throws InterruptedException {
      ip(bridge, "link del " + name);
      first().destroyForcibly();
      process.waitFor();
    }

    /** Frees the address, and returns the log. */
    String awaitExit(int code) throws IOException, InterruptedException {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as(log()).isTrue();
      assertThat(process.exitValue()).as(log()).isEqualTo(code);
      ip(bridge, "link del " + name);
      return log();
    }

    private ProcessHandle first() {
      return process
          .children()
          .findFirst()
          .orElseThrow(
              () ->
                  new AssertionError(folder.resolve(name + ".log") + ": the container has exited"));
    }
  }
}
