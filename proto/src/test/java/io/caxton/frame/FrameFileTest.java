package io.caxton.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a crash may leave of a file is cut off; any other damage is refused. */
class FrameFileTest {
  @TempDir Path folder;

  private Path written(String... contents) throws IOException {
    Path path = folder.resolve("frames");
    try (FrameFile file = FrameFile.open(path)) {
      file.clear();
      for (String content : contents) {
        file.append(content.getBytes(StandardCharsets.UTF_8));
      }
    }
    return path;
  }

  private static List<String> read(Path path) throws IOException {
    List<String> contents = new ArrayList<>();
    try (FrameFile file = FrameFile.open(path)) {
      for (Optional<FrameFile.Frame> frame = file.read(0);
          frame.isPresent();
          frame = file.read(frame.get().next())) {
        contents.add(new String(frame.get().content(), StandardCharsets.UTF_8));
      }
    }
    return contents;
  }

  @Test
  void shouldCutOffALastFrameThatEndsAnywhere() throws IOException {
    Path path = written("one", "two");
    byte[] whole = Files.readAllBytes(path);
    assertThat(read(path)).containsExactly("one", "two");

    for (int length = whole.length / 2; length < whole.length; length++) {
      Files.write(path, Arrays.copyOf(whole, length));

      assertThat(read(path)).containsExactly("one");
      assertThat(path).hasSize(whole.length / 2);
    }
  }

  @Test
  void shouldCutOffALastFrameWithASectorThatWasNeverWritten() throws IOException {
    Path path = written("one", "x".repeat(2_000));
    byte[] whole = Files.readAllBytes(path);

    for (int[] zeros : new int[][] {{19, 512}, {512, 1_024}, {1_536, whole.length}}) {
      byte[] torn = whole.clone();
      Arrays.fill(torn, zeros[0], zeros[1], (byte) 0);
      Files.write(path, torn);

      assertThat(read(path)).containsExactly("one");
    }
  }

  @Test
  void shouldRefuseEveryFlippedBitAndChangeNothing() throws IOException {
    Path path = written("one", "two");
    byte[] whole = Files.readAllBytes(path);

    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] flipped = whole.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(path, flipped);

      assertThatThrownBy(() -> read(path)).hasMessageContaining("is corrupt at byte");
      assertThat(path).hasBinaryContent(flipped);
    }
  }

  @Test
  void shouldRefuseZerosBeforeAWholeFrame() throws IOException {
    Path path = written("x".repeat(2_000), "two");
    byte[] bytes = Files.readAllBytes(path);
    Arrays.fill(bytes, 512, 1_024, (byte) 0);
    Files.write(path, bytes);

    assertThatThrownBy(() -> read(path)).hasMessageContaining("is corrupt at byte 0");
  }

  @Test
  void shouldHaveOneHolderAndOutliveAnInterrupt() throws IOException {
    Path path = written();
    Thread.currentThread().interrupt();
    try (FrameFile file = FrameFile.open(path)) {
      file.append(new byte[] {'a'});

      assertThatThrownBy(() -> FrameFile.open(path)).isInstanceOf(FrameFile.Held.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(read(path)).containsExactly("a");
  }
}
