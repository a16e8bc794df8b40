package io.caxton.server.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.caxton.state.limit.FeatureLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path directory;

  @Test
  void shouldRememberWhoseItIs() throws Exception {
    // given
    Identity identity = new Identity("c", "n1", true, Identity.Phase.FORMED);
    try (DataDirectory data = DataDirectory.open(directory.resolve("data"))) {
      assertThat(data.identity()).isEmpty();
      data.write(identity);
    }

    // when
    try (DataDirectory data = DataDirectory.open(directory.resolve("data"))) {
      // then
      assertThat(data.identity()).contains(identity);
      data.started();
    }
    try (DataDirectory data = DataDirectory.open(directory.resolve("data"))) {
      assertThat(data.identity().orElseThrow().phase()).isEqualTo(Identity.Phase.STARTED);
    }
  }

  @Test
  void shouldBeHeldByOneProcessAtATime() throws Exception {
    try (DataDirectory data = DataDirectory.open(directory)) {
      assertThatThrownBy(() -> DataDirectory.open(directory))
          .isInstanceOf(DataDirectoryException.class)
          .hasMessageContaining("in use by another process (pid " + ProcessHandle.current().pid());
      assertThat(data.identity()).isEmpty();
    }
    DataDirectory.open(directory).close();
  }

  @Test
  void shouldRefuseANewerFormat() throws Exception {
    // given
    Files.writeString(directory.resolve("identity"), "caxton-data-directory 3\nwhatever\n");

    // when, then
    assertThatThrownBy(() -> DataDirectory.open(directory))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("newer version of Caxton (format 3; this build supports up to 2)");
  }

  @Test
  void shouldStayReadableForBuildsThatKnowNoLevelsUntilOneIsReached() throws Exception {
    Path file = directory.resolve("identity");
    try (DataDirectory data = DataDirectory.open(directory)) {
      // given a node of a cluster at the first level
      data.write(new Identity("c", "n1", true, Identity.Phase.STARTED));
      assertThat(Files.readString(file)).startsWith("caxton-data-directory 1\n");

      // when
      data.reached(FeatureLevel.DIGESTS);

      // then
      assertThat(Files.readString(file))
          .startsWith("caxton-data-directory 2\n")
          .contains("\nfeature-level 2\n");
    }
    try (DataDirectory data = DataDirectory.open(directory)) {
      assertThat(data.identity().orElseThrow().featureLevel()).isEqualTo(FeatureLevel.DIGESTS);
    }
  }

  @Test
  void shouldSayHowToGoOnWhenTheClusterIsAtALevelThatThisBuildDoesNotKnow() throws Exception {
    // given
    try (DataDirectory data = DataDirectory.open(directory)) {
      data.write(
          new Identity("c", "n1", true, Identity.Phase.STARTED).atLevel(FeatureLevel.NEWEST + 1));
    }

    // when, then
    assertThatThrownBy(() -> DataDirectory.open(directory))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("at feature level " + (FeatureLevel.NEWEST + 1))
        .hasMessageContaining("start a build as new as the one on the other nodes");
  }

  @Test
  void shouldNotBeUsedWhileItGoesToAnotherCluster() throws Exception {
    try (DataDirectory data = DataDirectory.open(directory)) {
      data.write(new Identity("c", "n1", false, Identity.Phase.STARTED).marked("old"));
      Files.createDirectories(data.raft());
      Files.writeString(data.raft().resolve("raft-meta"), "term=1");

      // given a move of the log that fails half way
      assertThatThrownBy(
              () ->
                  data.refound(
                      true,
                      key -> {
                        throw new IOException("disk full");
                      }))
          .hasMessage("disk full");
    }

    // then no server starts there
    try (DataDirectory data = DataDirectory.open(directory)) {
      FirstStart start =
          new FirstStart(
              data,
              new FirstStart.Claim("c", "n1", List.of(), FirstStart.Wish.BOOTSTRAP),
              peer -> Optional.empty());
      assertThatThrownBy(() -> start.admit(Duration.ZERO)).hasMessageContaining("was interrupted");
    }

    // when it is repeated
    try (DataDirectory data = DataDirectory.open(directory)) {
      assertThat(data.movingIdentity()).isPresent();
      data.refound(true, key -> assertThat(key).startsWith("c/old+"));
    }

    // then the node is the founder of another cluster
    try (DataDirectory data = DataDirectory.open(directory)) {
      Identity now = data.identity().orElseThrow();
      assertThat(now.founder()).isTrue();
      assertThat(now.mark()).matches("old\\+\\w{16}");

      data.refound(false, key -> assertThat(key).as("a copy").matches("c/\\w{16}"));
    }
  }

  @Test
  void shouldRefuseAnyDamageOfTheIdentity() throws Exception {
    // given
    try (DataDirectory data = DataDirectory.open(directory)) {
      data.write(new Identity("c", "n1", true, Identity.Phase.STARTED));
    }
    byte[] whole = Files.readAllBytes(directory.resolve("identity"));

    // when any one bit is another, then it is refused; the first line is the version's
    int body = new String(whole, StandardCharsets.UTF_8).indexOf('\n') + 1;
    for (int bit = body * 8; bit < (whole.length - 1) * 8; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      Files.write(directory.resolve("identity"), damaged);
      assertThatThrownBy(() -> DataDirectory.open(directory).close())
          .as("bit %d", bit)
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void shouldSayWhenItCannotBeWritten() throws Exception {
    // given a file where the directory should be
    Path file = Files.writeString(directory.resolve("file"), "");

    // when, then
    assertThatThrownBy(() -> DataDirectory.open(file.resolve("data")))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("cannot be created");
  }
}
