package io.caxton.jepsen.run;

import io.caxton.jepsen.checker.Verdict;
import io.caxton.jepsen.nemesis.Nemesis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** No node says that something is wrong which no fault explains. */
final class NodeLogs {
  private static final int LINES_MAX = 20;
  private static final Pattern ERROR = Pattern.compile("^\\S+(?: \\S+)? +ERROR\\b.*|.* ERROR .*");
  private static final Pattern BROKEN =
      Pattern.compile("(?i).*(broken invariant|AssertionError).*");

  /** What is sometimes only told of as a cause: a failing disk, or a log of a newer build. */
  private static final Pattern CAUSE =
      Pattern.compile(
          "(Caused by: )?java\\.((io\\.IOException|nio\\.file\\.FileSystemException): (.*:"
              + " )?(Input/output error|Read-only file system|No space left on device|Structure"
              + " needs cleaning)|lang\\.IllegalStateException: (the Raft log contains )?a command"
              + " that this version does not know)"
              + "|io\\.caxton\\.state\\.limit\\.NewerLevelException: .*");

  private static final Pattern TRACE = Pattern.compile("\\s.*|Caused by: .*|[a-z][\\w.$]+: .*");

  private NodeLogs() {}

  static Verdict check(Path nodes, List<Nemesis> nemeses) {
    List<String> bad = new ArrayList<>();
    long lines = 0;
    long explained = 0;
    try (Stream<Path> logs = Files.walk(nodes, 2)) {
      for (Path log : logs.filter(file -> file.endsWith("server.log")).sorted().toList()) {
        String node = log.getParent().getFileName().toString();
        List<String> all = readAll(log);
        for (int i = 0; i < all.size(); i++) {
          String line = all.get(i);
          String next = i + 1 < all.size() ? all.get(i + 1) : "";
          lines++;
          boolean error = ERROR.matcher(line).matches() && !isHarmless(line, next);
          boolean broken = BROKEN.matcher(line).matches();
          String said = line + cause(all, i);
          if (error && !broken && nemeses.stream().anyMatch(one -> one.explains(said))) {
            explained++;
          } else if ((error || broken) && bad.size() < LINES_MAX) {
            bad.add(node + " says: " + line);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the nodes' logs", e);
    }
    return bad.isEmpty()
        ? Check.valid(Map.of("lines", lines, "errors-explained", explained))
        : Check.invalid(bad);
  }

  /** Of the stack trace after the line; empty if it names none of these. */
  private static String cause(List<String> lines, int line) {
    return lines.stream()
        .skip(line + 1L)
        .takeWhile(next -> TRACE.matcher(next).matches())
        .filter(next -> CAUSE.matcher(next).matches())
        .findFirst()
        .map(cause -> " " + cause)
        .orElse("");
  }

  /**
   * Two streams of one leader, the old one of a connection that was just given up and the new one,
   * meet at a follower's log: Ratis refuses the later one, and the leader sends it again. A node
   * that was told to stop refuses what still arrives. And a snapshot is refused while an earlier
   * one is being installed, or while the log still writes: the leader offers it again. Ratis also
   * fails to reply to a record that is applied during a step-down, but the node needs no reply.
   */
  private static boolean isHarmless(String line, String next) {
    return (line.contains("Failed appendEntries*")
            && (next.contains("SegmentedRaftLog: Already running a method by")
                || next.endsWith("current state is CLOSING")
                || next.endsWith("SegmentedRaftLog is expected to be opened but it is CLOSED")
                || next.endsWith("current state is CLOSED")))
        || (line.contains("applying txn index=")
            && next.matches(".*IllegalStateException: available = -\\d+ < 0"))
        || (line.contains("installSnapshot failed")
            && (next.endsWith("IllegalStateException: an earlier snapshot is still being installed")
                || next.endsWith(
                    "IllegalStateException: the log is not ready for the snapshot that arrived")));
  }

  /** Line by line; a torn character is no error. */
  static List<String> readAll(Path log) throws IOException {
    return new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
  }
}
