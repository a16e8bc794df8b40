package io.caxton.jepsen;

import com.google.gson.JsonParser;
import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Applies the packaged Dockerfile to a directory; see container.sh. */
final class ContainerImage {
  private final Path root;
  private final List<String> environment = new ArrayList<>();
  private List<String> entryPoint = List.of();
  private String user = "0:0";
  private String directory = "/";

  ContainerImage(Path context, Path root) throws IOException {
    this.root = Files.createDirectory(root);
    Shell.run(
        "sh",
        "-ec",
        """
        cd "$0"
        mkdir usr proc dev etc tmp
        for name in bin sbin lib lib64; do ln -s usr/$name $name; done
        echo root:x:0:0::/:/bin/sh > etc/passwd
        echo root:x:0: > etc/group
        echo 'hosts: files' > etc/nsswitch.conf
        """,
        root.toString());
    for (String line :
        Files.readString(context.resolve("Dockerfile")).replace("\\\n", "").split("\n")) {
      String[] words = line.split(" ", 2);
      switch (words[0]) {
        case "", "#", "ARG", "FROM", "EXPOSE", "CMD" -> {}
        case "RUN" -> run(words[1]);
        case "COPY" -> copy(context, words[1].split(" "));
        case "ENV" -> environment.add(words[1]);
        case "USER" -> user = words[1];
        case "WORKDIR" -> directory = words[1];
        case "ENTRYPOINT" -> entryPoint = ContainerSpec.strings(JsonParser.parseString(words[1]));
        default -> throw new AssertionError("the test cannot apply " + line);
      }
    }
  }

  private void run(String script) {
    List<String> command = isolated("rw", List.of());
    command.addAll(List.of("sh", "-c", script));
    Shell.run(command.toArray(String[]::new));
  }

  private void copy(Path context, String[] paths) throws IOException {
    Path target = Path.of(root + paths[1]);
    Files.createDirectories(target.getParent());
    Shell.run("cp", "-a", context.resolve(paths[0]).toString(), target.toString());
  }

  /** Like a Docker volume, a new directory takes its owner and mode from the image. */
  Path volume(Path volume, String target) {
    if (Files.notExists(volume)) {
      Shell.run("cp", "-a", root + target, volume.toString());
    }
    return volume;
  }

  List<String> command(ContainerSpec spec, List<ContainerSpec.Mount> more) {
    List<String> command =
        isolated("ro", Stream.concat(spec.mounts().stream(), more.stream()).toList());
    command.addAll(asUser(spec));
    command.addAll(spec.entryPoint().isEmpty() ? entryPoint : spec.entryPoint());
    command.addAll(spec.arguments());
    return command;
  }

  /** The prefix that gives a command the container's user, directory and environment. */
  List<String> asUser(ContainerSpec spec) {
    String[] ids = user.split(":");
    List<String> command =
        new ArrayList<>(
            List.of(
                "setpriv",
                "--reuid=" + ids[0],
                "--regid=" + ids[1],
                "--clear-groups",
                "--no-new-privs",
                "--bounding-set=-all",
                "--pdeathsig=keep",
                "env",
                "-i",
                "--chdir=" + directory));
    command.addAll(environment);
    spec.environment().forEach((name, value) -> command.add(name + "=" + value));
    return command;
  }

  private List<String> isolated(String mode, List<ContainerSpec.Mount> mounts) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "unshare",
                "--mount",
                "--pid",
                "--kill-child",
                "sh",
                "src/test/resources/container.sh",
                root.toString(),
                mode));
    mounts.forEach(
        mount ->
            command.addAll(List.of(mount.source().toString(), mount.target(), mount.options())));
    command.add("--");
    return command;
  }
}
