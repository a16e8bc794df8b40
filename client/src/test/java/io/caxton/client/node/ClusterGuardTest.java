package io.caxton.client.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.client.fake.ManualTimer;
import io.caxton.v1.GetNodeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class ClusterGuardTest {
  @TestFactory
  Stream<DynamicTest> shouldAgreeWithTheOtherSdks() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/cluster-guard-cases.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" \\| "))
        .map(parts -> DynamicTest.dynamicTest(parts[0], () -> play(parts[1], parts[2])));
  }

  @Test
  void shouldNotReadFromNodesThatWereDownDuringARescue() {
    ClusterGuard guard = play("a b c", "a A/1 abc 5 yes; search; a down; b down; c A/1+B c 9 yes");

    assertThat(List.of("a", "b", "c")).filteredOn(guard::allows).containsExactly("c");
  }

  private static ClusterGuard play(String addresses, String steps) {
    ManualTimer timer = new ManualTimer();
    ClusterGuard guard = new ClusterGuard(List.of(addresses.split(" ")), timer);
    for (String step : steps.split("; ")) {
      String[] words = step.split(" ");
      switch (words[words.length - 1]) {
        case "search" -> guard.beginSearch();
        case "wait" -> timer.advance(Duration.ofSeconds(1));
        case "down" -> guard.down(words[0]);
        default -> {
          GetNodeResponse.Builder node =
              GetNodeResponse.newBuilder()
                  .setNodeId(words[0])
                  .setTerm(1)
                  .setClusterKey(words[1].replace("-", ""))
                  .setPosition(Long.parseLong(words[3]));
          for (String member : words[2].split("")) {
            node.addMembersBuilder().setNodeId(member).setClientAddress(member);
          }
          String verdict = guard.admits(words[0], node.build()) ? "yes" : "no";
          assertThat(guard.rejection().isPresent() ? "rejected" : verdict)
              .as(step)
              .isEqualTo(words[4]);
        }
      }
    }
    return guard;
  }
}
