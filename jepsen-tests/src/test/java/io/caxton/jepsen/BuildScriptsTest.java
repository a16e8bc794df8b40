package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.host.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build scripts reject bad input before they change anything. */
@Tag("packaging")
class BuildScriptsTest {
  private static final Path BIN = Path.of(System.getProperty("caxton.home"), "bin");

  @TempDir private Path dir;

  @Test
  void shouldNotInstallMavenWithTheWrongChecksum() throws IOException {
    String version =
        Pattern.compile("(?m)^version=(.+)")
            .matcher(Files.readString(BIN.resolve("mvnw")))
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    Path repository = dir.resolve("repository");
    Path release =
        Files.createDirectories(repository.resolve("org/apache/maven/apache-maven/" + version));
    Files.writeString(release.resolve("apache-maven-" + version + "-bin.tar.gz"), "not Maven");

    Shell.Result result =
        Shell.attempt(
            "env",
            "-i",
            "PATH=" + programsWithoutMaven(),
            "HOME=" + dir,
            "CAXTON_JAVA=" + System.getProperty("java.home"),
            "MVNW_REPOURL=" + repository.toUri(),
            BIN + "/mvnw",
            "--version");

    assertThat(result.output()).contains("the file has SHA-256");
    assertThat(result.exitCode()).isOne();
    assertThat(dir.resolve(".m2/wrapper/dists/caxton")).isEmptyDirectory();
  }

  private Path programsWithoutMaven() throws IOException {
    Path programs = Files.createDirectory(dir.resolve("programs"));
    for (String name : "bash dirname mkdir mktemp mv readlink rm sed tar uname".split(" ")) {
      Files.createSymbolicLink(
          programs.resolve(name), Path.of(Shell.run("sh", "-c", "command -v " + name)));
    }
    return programs;
  }

  @ParameterizedTest
  @CsvSource({
    "--quik, Unknown argument",
    "quick, Unknown argument",
    "--quick storage, Unknown argument",
    "--long storge, Unknown area",
    "--quick --long, cannot be combined",
    "--only, needs the name of a test class"
  })
  void shouldRejectMistypedTestArguments(String arguments, String message) throws IOException {
    // A copy cannot start a second build in this tree if it wrongly accepts the arguments.
    Path script =
        Files.copy(BIN.resolve("test"), Files.createDirectory(dir.resolve("bin")).resolve("test"));

    Shell.Result result =
        Shell.attempt(
            Stream.concat(Stream.of("bash", script.toString()), Stream.of(arguments.split(" ")))
                .toArray(String[]::new));

    assertThat(result.output()).contains(message, "bin/test --help");
    assertThat(result.exitCode()).isEqualTo(2);
  }
}
