package io.caxton.server;

import io.caxton.net.DnsCache;
import io.caxton.server.command.ServerProcess;
import io.caxton.server.command.Subcommands;
import io.caxton.server.config.Config;
import io.caxton.server.config.ConfigException;
import io.caxton.server.config.PlainFlags;
import io.caxton.server.training.Training;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;

/** Where a server begins, and the commands that work on its settings and files. */
public final class Main {
  private Main() {}

  public static void main(String[] args) throws IOException {
    // What a server accepts and says is the same on every machine.
    Locale.setDefault(Locale.ROOT);
    DnsCache.shorten();
    List<String> words = List.of(args);
    if (words.equals(List.of("train"))) {
      System.exit(Training.run());
    }
    Optional<Map<String, String>> plain =
        words.indexOf("server") == 0
            ? PlainFlags.of(words.subList(1, words.size()))
            : Optional.empty();
    System.exit(plain.isPresent() ? serve(plain.get()) : commandLine().execute(args));
  }

  public static CommandLine commandLine() {
    return Subcommands.line();
  }

  private static int serve(Map<String, String> options) {
    Map<String, String> flags = new LinkedHashMap<>(options);
    Optional<Path> file = Optional.ofNullable(flags.remove(PlainFlags.FILE)).map(Path::of);
    try {
      return ServerProcess.run(Config.read(file, System.getenv(), flags));
    } catch (ConfigException e) {
      System.err.println("caxton: " + e.getMessage());
      return Subcommands.EXIT_CONFIG;
    }
  }
}
