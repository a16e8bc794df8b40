package io.caxton.jepsen.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.Needs;
import io.caxton.jepsen.host.Children;
import io.caxton.jepsen.node.ReleasedBuild;
import io.caxton.jepsen.node.TestCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A user's program that was compiled against a released client goes on working, with that client
 * and with today's in its place, at today's servers.
 */
@Tag("compatibility")
@Tag("slow")
class ReleasedClientTest {
  private static final long SECONDS_MAX = 300;

  @TempDir private Path folder;

  @ParameterizedTest
  @MethodSource("io.caxton.jepsen.released.TestedReleases#ofThisTier")
  void shouldServeAProgramOfItsUsers(ReleasedBuild released) throws Exception {
    Needs.programs("tar", "xz");
    Path program = folder.resolve("program");
    compile(released, program);
    try (TestCluster cluster = new TestCluster(1, folder).start()) {
      String addresses = String.join(",", cluster.clientAddresses());
      run(program, released.classPath(), addresses, "with-its-client");
      run(program, System.getProperty("java.class.path"), addresses, "with-the-client-of-today");
    }
  }

  private static void compile(ReleasedBuild released, Path into) {
    Path source =
        Path.of(
            System.getProperty("caxton.home"),
            "jepsen-tests/src/released",
            released.commit(),
            "UsersProgram.java");
    int failed =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                released.classPath(),
                "-d",
                into.toString(),
                source.toString());
    assertThat(failed).as("exit code of javac for %s", source).isZero();
  }

  private void run(Path program, String classPath, String addresses, String fleet)
      throws Exception {
    Path output = folder.resolve(fleet + ".out");
    Process process =
        Children.adopt(
            new ProcessBuilder(
                    List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        program + File.pathSeparator + classPath,
                        "UsersProgram",
                        addresses,
                        fleet))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start());
    boolean ended = process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
    process.destroyForcibly();
    assertThat(ended && process.exitValue() == 0)
        .as("whether the program works %s; it said %s", fleet, Files.readString(output))
        .isTrue();
  }
}
