package io.caxton.jepsen.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.caxton.jepsen.Needs;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("compatibility")
@Tag("slow")
class ReleasedBuildTest {
  private static final ReleasedBuild BUILD = ReleasedBuild.FIRST;

  @Test
  void shouldTakeOurClassesFromItAloneAndTheOthersFromToday() throws Exception {
    Needs.programs("tar", "xz");
    List<URL> path = new ArrayList<>();
    for (String entry : BUILD.classPath().split(File.pathSeparator)) {
      path.add(Path.of(entry).toUri().toURL());
    }

    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (String ours :
          List.of("v1/Record", "state/Dispatcher", "server/Main", "client/CaxtonClient")) {
        String name = "io/caxton/" + ours + ".class";
        assertThat(loader.resources(name))
            .containsExactly(BUILD.classes().resolve(name).toUri().toURL());
      }
      assertThat(loader.loadClass("org.apache.ratis.server.RaftServer")).isNotNull();
    }
  }

  @Test
  void shouldBeUnpackedWholeByWhoeverIsFirst(@TempDir Path folder) throws Exception {
    Needs.programs("tar", "xz");
    Path classes = folder.resolve("released");

    try (var threads = Executors.newFixedThreadPool(3)) {
      List<Future<?>> tries = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        tries.add(threads.submit(() -> ReleasedBuild.unpack(BUILD.archive(), classes)));
      }
      for (Future<?> each : tries) {
        each.get();
      }
    }

    assertThat(Arrays.asList(folder.toFile().list())).containsExactly("released");
    assertThat(classes.resolve("io/caxton/server/Main.class")).exists();
  }
}
