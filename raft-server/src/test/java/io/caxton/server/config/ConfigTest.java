package io.caxton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigTest {
  @TempDir Path directory;

  @Test
  void shouldPreferFlagsToEnvironmentToFileToDefaults() throws IOException {
    // given
    Path file = file("write-timeout-millis = 3000\nstreams-max = 7\nrecords-in-flight-max = 2\n");
    // when
    Config config =
        Config.read(
            Optional.of(file),
            Map.of("CAXTON_WRITE_TIMEOUT_MILLIS", "4000", "CAXTON_STREAMS_MAX", "8"),
            Map.of("write-timeout-millis", "5000"));
    // then
    assertThat(config.get(Settings.WRITE_TIMEOUT_MILLIS)).isEqualTo(5_000);
    assertThat(config.source(Settings.WRITE_TIMEOUT_MILLIS)).isEqualTo("--write-timeout-millis");
    assertThat(config.get(Settings.STREAMS_MAX)).isEqualTo(8);
    assertThat(config.source(Settings.STREAMS_MAX)).isEqualTo("CAXTON_STREAMS_MAX");
    assertThat(config.get(Settings.RECORDS_IN_FLIGHT_MAX)).isEqualTo(2);
    assertThat(config.source(Settings.RECORDS_IN_FLIGHT_MAX)).isEqualTo("file " + file);
    assertThat(config.source(Settings.RECORD_BYTES_MAX)).isEqualTo("default");
  }

  @Test
  void shouldRefuseATypoInTheFileAndNameTheNearestSetting() throws IOException {
    Path file = file("wirte-timeout-millis = 3000\n");
    assertThatThrownBy(() -> Config.read(Optional.of(file), Map.of(), Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("\"wirte-timeout-millis\"")
        .hasMessageContaining("did you mean \"write-timeout-millis\"");
  }

  @Test
  void shouldRefuseANearMissInTheEnvironmentButLeaveOtherVariablesAlone() {
    assertThat(read(Map.of("CAXTON_HOME", "/opt/caxton", "CAXTON_ADDRESSES", "h:1"), Map.of()))
        .isNotNull();
    assertThatThrownBy(() -> read(Map.of("CAXTON_DATADIR", "x"), Map.of()))
        .hasMessageContaining("did you mean \"CAXTON_DATA_DIR\"");
  }

  @Test
  void shouldRefuseARaftPortOtherThanTheOneItsPeersDial() {
    assertThatThrownBy(() -> read(Map.of(), Map.of("raft-address", "127.0.0.1:7109")))
        .hasMessageContaining("raft-address = 127.0.0.1:7109")
        .hasMessageContaining("127.0.0.1:7101");
  }

  @Test
  void shouldNameTheValueItsSourceAndTheBound() {
    assertThatThrownBy(() -> read(Map.of(), Map.of("write-timeout-millis", "1")))
        .hasMessage(
            "write-timeout-millis = \"1\" (from --write-timeout-millis) must be between 200 and"
                + " 60000");
  }

  @Test
  void shouldRefuseAnOpenDoorWithoutTls() {
    Map<String, String> open = Map.of("client-address", "0.0.0.0:7001");
    assertThatThrownBy(() -> read(Map.of(), open)).hasMessageContaining("--insecure");
    assertThat(read(Map.of(), Map.of("client-address", "0.0.0.0:7001", "insecure", "true")))
        .isNotNull();
  }

  @Test
  void shouldRefuseANodeThatThePeersDoNotName() {
    assertThatThrownBy(() -> read(Map.of(), Map.of("node-id", "n9")))
        .hasMessageContaining("peers does not name this node \"n9\"");
    assertThat(read(Map.of(), Map.of("node-id", "n9", "join", "true"))).isNotNull();
  }

  @Test
  void shouldRefusePeersThatAreNotWellFormed() {
    assertThatThrownBy(() -> read(Map.of(), Map.of("peers", "n1=localhost:1")))
        .hasMessageContaining("id=clientHost:port/raftHost:port");
    assertThatThrownBy(() -> read(Map.of(), Map.of("peers", "n1=h:1/h:2,n1=h:3/h:4")))
        .hasMessageContaining("twice");
  }

  @Test
  void shouldReadAFileAsPeopleSaveAndTypeIt() throws IOException {
    String plain = "node-id = n1\ndata-dir = /data/my disk\ninsecure = true\n";
    String typed =
        """
        ; Caxton
        export CAXTON_NODE_ID="n1"
        \tData_Dir\t=\t'/data/my disk'   # fast disk
        INSECURE: Yes  # closed network
        """;
    for (byte[] saved :
        List.of(
            plain.getBytes(StandardCharsets.UTF_8),
            typed.getBytes(StandardCharsets.UTF_8),
            typed.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
            ("\ufeff" + typed).getBytes(StandardCharsets.UTF_8),
            ("\ufeff" + typed).getBytes(StandardCharsets.UTF_16LE),
            plain.replace(" =", "\u00a0=").getBytes(StandardCharsets.UTF_8))) {
      Path file = Files.write(directory.resolve("saved.conf"), saved);
      Config config = Config.read(Optional.of(file), Map.of(), Map.of());
      assertThat(config.get(Settings.NODE_ID)).isEqualTo("n1");
      assertThat(config.get(Settings.DATA_DIR)).hasToString("/data/my disk");
      assertThat(config.get(Settings.INSECURE)).isTrue();
    }
  }

  @Test
  void shouldWarnOfLinesThatAreNotTakenAsWritten() throws IOException {
    Path file =
        Files.writeString(directory.resolve("twice.conf"), "data-dir = a\ndata-dir = b\\data\n");
    ByteArrayOutputStream warnings = new ByteArrayOutputStream();
    PrintStream err = System.err;
    System.setErr(new PrintStream(warnings, true, StandardCharsets.UTF_8));
    try {
      Config.read(Optional.of(file), Map.of(), Map.of());
    } finally {
      System.setErr(err);
    }
    assertThat(warnings.toString(StandardCharsets.UTF_8))
        .contains("data-dir is set twice", "backslash in line 2");
  }

  @Test
  void shouldRefuseAFileThatIsNotClear() throws IOException {
    refuse("data-dir = \"/data\n", "data-dir", "not closed");
    refuse("node-id = n1\nNODE_ID = n2\n", "node-id", "twice");
    Path latin =
        Files.write(
            directory.resolve("latin.conf"),
            "node-id = n1\n# f\u00fcr\n".getBytes(StandardCharsets.ISO_8859_1));
    assertThatThrownBy(() -> Config.read(Optional.of(latin), Map.of(), Map.of()))
        .hasMessageContaining("line 2 is not UTF-8");
    Path none = directory.resolve("none.conf");
    assertThatThrownBy(() -> Config.read(Optional.of(none), Map.of(), Map.of()))
        .hasMessageContaining("there is no configuration file " + none);
  }

  @Test
  void shouldTakeQuotesThatAContainerToolPassedOn() {
    assertThat(read(Map.of("CAXTON_DATA_DIR", "\"/data/a\""), Map.of()).get(Settings.DATA_DIR))
        .hasToString("/data/a");
    assertThatThrownBy(() -> read(Map.of("CAXTON_DATA_DIR", "/data/a # fast"), Map.of()))
        .hasMessageContaining("CAXTON_DATA_DIR")
        .hasMessageContaining("remove the comment");
  }

  @Test
  void shouldRefuseFoldersThatOnlyAShellWouldFind() {
    for (String folder : List.of("", "$HOME/data", "${HOME}/data", "~/data")) {
      assertThatThrownBy(() -> read(Map.of(), Map.of("data-dir", folder)))
          .as(folder)
          .hasMessageContaining("data-dir");
    }
  }

  private void refuse(String text, String... why) throws IOException {
    Path file = file(text);
    assertThatThrownBy(() -> Config.read(Optional.of(file), Map.of(), Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(why);
  }

  private static Config read(Map<String, String> environment, Map<String, String> flags) {
    return Config.read(Optional.empty(), environment, flags);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("caxton.conf"), text);
  }
}
