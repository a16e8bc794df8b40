import com.google.googlejavaformat.java.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs google-java-format over our sources: {@code check PATH...} or {@code apply PATH...}.
 *
 * <p>Files whose paths match the pattern in the property {@code skipped} are not looked at, nor are
 * those older than the last clean check of the whole tree with the same pattern.
 */
class Format {
  private static final Pattern SKIPPED = Pattern.compile(System.getProperty("skipped", "none"));
  private static final Path STAMP =
      Path.of("target/formatter/checked-%x".formatted(SKIPPED.pattern().hashCode()));
  // Other tools create and delete files in these folders while the check runs.
  private static final List<String> GENERATED =
      List.of("target", "node_modules", ".git", "typescript/build", "typescript/dist");

  public static void main(String[] args) throws IOException {
    String mode = args[0];
    if (mode.equals("skip")) {
      return;
    }
    FileTime started = FileTime.from(Instant.now());
    List<String> paths = List.of(args).subList(1, args.length);
    boolean whole = paths.equals(List.of("."));
    FileTime checked =
        whole && Files.exists(STAMP) ? Files.getLastModifiedTime(STAMP) : FileTime.fromMillis(0);

    List<String> command = new ArrayList<>();
    command.addAll(
        mode.equals("apply")
            ? List.of("--replace")
            : List.of("--dry-run", "--set-exit-if-changed"));
    int options = command.size();
    for (String path : paths) {
      addSources(Path.of(path), checked, command);
    }
    if (command.size() > options && !run(command)) {
      System.err.println(
          mode.equals("apply")
              ? "These files could not be formatted."
              : "These files are not formatted. bin/format rewrites them.");
      System.exit(1);
    }
    if (whole) {
      Files.createDirectories(STAMP.getParent());
      Files.writeString(STAMP, "");
      Files.setLastModifiedTime(STAMP, started);
    }
  }

  private static boolean run(List<String> command) {
    PrintWriter out = new PrintWriter(System.err, true);
    int failed;
    try {
      failed = new Main(out, out, System.in).format(command.toArray(String[]::new));
    } catch (Exception e) {
      out.println(e.getMessage());
      failed = 1;
    }
    out.flush();
    return failed == 0;
  }

  private static void addSources(Path path, FileTime newerThan, List<String> into)
      throws IOException {
    if (path.toString().endsWith(".java")) {
      if (Files.getLastModifiedTime(path).compareTo(newerThan) > 0
          && !SKIPPED.matcher(path.toString()).matches()) {
        into.add(path.toString());
      }
    } else if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
        && GENERATED.stream().noneMatch(path::endsWith)) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.toList()) {
          addSources(child, newerThan, into);
        }
      }
    }
  }
}
