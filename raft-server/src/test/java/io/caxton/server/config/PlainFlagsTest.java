package io.caxton.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.server.Main;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.OptionSpec;

class PlainFlagsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--node-id=n1 --peers=n1=a:1/a:2,n2=b:1/b:2 --bootstrap",
        "--bootstrap --node-id n1 --config caxton.conf",
        "--bootstrap false --data-dir=ä/b",
        "--bootstrap=no"
      })
  void shouldReadWhatTheLibraryReads(String line) {
    Map<String, String> read = new HashMap<>();
    for (OptionSpec option :
        Main.commandLine().parseArgs(("server " + line).split(" ")).subcommand().matchedOptions()) {
      Object value = option.getValue();
      read.put(option.longestName().substring(2), value.toString());
    }

    assertThat(PlainFlags.of(List.of(line.split(" ")))).hasValue(read);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "-V",
        "--node-id",
        "--node-id=",
        "--node-id --bootstrap",
        "--node-id=a --node-id=b",
        "--nodeid=a",
        "--node-id a b",
        "--data-dir @file",
        "--"
      })
  void shouldLeaveTheRestToTheLibrary(String line) {
    assertThat(PlainFlags.of(List.of(line.split(" ")))).isEmpty();
  }
}
