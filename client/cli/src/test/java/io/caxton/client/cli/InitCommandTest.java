package io.caxton.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InitCommandTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "python, refunds.py",
    "typescript, refunds.mts",
    "java, src/main/java/example/RefundAgent.java"
  })
  void shouldWriteAnAgentIntoANewFolder(String language, String agent) {
    assertThat(Main.commandLine().execute("init", language, dir + "/my agent")).isZero();
    assertThat(dir.resolve("my agent").resolve(agent))
        .content()
        .contains("run.step(", "run.approve(", "run.effect(");
  }

  @Test
  void shouldWriteNothingIfOneFileExists() throws IOException {
    Path own = Files.writeString(dir.resolve("test_refunds.py"), "mine");
    assertThat(Main.commandLine().execute("init", "python", dir.toString())).isOne();
    assertThat(own).hasContent("mine");
    assertThat(dir.resolve("refunds.py")).doesNotExist();
  }
}
