package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.caxton.client.cli.Main;
import io.caxton.client.console.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The benchmarks and demos as commands of the client's command line; none starts a server here. */
@Tag("tools")
class AddedCommandsTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  @TempDir private Path dir;

  private int run(String... arguments) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(arguments);
  }

  @Test
  void shouldRefuseValuesThatMeanNothing() {
    assertThat(run("demo", "--agents", "0", "--input", dir.toString())).isEqualTo(ExitCode.USAGE);
    assertThat(run("demo", "--input", dir.toString())).isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("there is no file in");
    assertThat(run("demo", "--input", dir.resolve("none").toString())).isEqualTo(ExitCode.USAGE);
    assertThat(run("bench", "tasks", "submit", "--in-flight", "0")).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void shouldRefuseWhatABenchmarkWouldIgnore() {
    for (String bench : List.of("recovery", "journal")) {
      // The other value is refused in any case: nothing may start here.
      assertThat(run("bench", bench, "--payload-bytes", "9", "--events", "0"))
          .isEqualTo(ExitCode.USAGE);
      assertThat(err.toString()).contains("--payload-bytes").contains("--event-bytes");
    }
  }

  @Test
  void shouldSayHowToGetRabbitMq() {
    assertThat(run("bench", "compare", "--rabbitmq-server", dir.toString()))
        .isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("apt-get install rabbitmq-server");
  }

  @Test
  void shouldSayHowToGetEtcd() {
    assertThat(run("bench", "compare", "--work", "reads", "--etcd", dir.toString()))
        .isEqualTo(ExitCode.USAGE);
    assertThat(err.toString()).contains("apt-get install etcd-server");
  }

  @Test
  void shouldMeasureTheCoreAlone() {
    assertThat(run("bench", "core", "--commands", "1000", "--pending", "10", "--json"))
        .isEqualTo(ExitCode.OK);
    assertThat(JsonParser.parseString(out.toString()).getAsJsonObject().keySet())
        .containsExactly(
            "operations_per_second", "items_per_second", "nanos_per_item", "commands", "seconds");
  }

  @Test
  void shouldListTheStepsOfTheDemoAsJson() {
    assertThat(run("demo", "hundred", "--list", "--json")).isEqualTo(ExitCode.OK);
    assertThat(
            JsonParser.parseString(out.toString())
                .getAsJsonObject()
                .getAsJsonArray("steps")
                .get(0)
                .getAsJsonObject()
                .keySet())
        .containsExactly("step", "what");
    assertThat(run("demo", "hundred", "--list")).isEqualTo(ExitCode.OK);
    assertThat(out.toString()).contains("commit-sent ");
  }
}
