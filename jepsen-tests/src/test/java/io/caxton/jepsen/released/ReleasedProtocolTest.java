package io.caxton.jepsen.released;

import static com.google.common.base.CaseFormat.LOWER_UNDERSCORE;
import static com.google.common.base.CaseFormat.UPPER_CAMEL;

import com.google.protobuf.Descriptors.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients in any language go on working, and logs and snapshots that were written stay readable.
 */
@Tag("compatibility")
class ReleasedProtocolTest {
  private static final Path SOURCES =
      Path.of(System.getProperty("caxton.home"), "proto/src/main/proto/caxton/v1");

  private static final Baseline RELEASED =
      new Baseline(
          "protocol",
          "Keep name, number and type, and add a new field, value or call beside the old one.");

  @Test
  void shouldKeepEveryMessageFieldValueAndCall() throws Exception {
    List<FileDescriptor> files = new ArrayList<>();
    for (String name : names()) {
      files.add((FileDescriptor) generated(name).getMethod("getDescriptor").invoke(null));
    }

    RELEASED.assertKeptBy(ProtocolFacts.of(files));
  }

  private static List<String> names() throws IOException {
    try (Stream<Path> sources = Files.list(SOURCES)) {
      return sources.map(source -> source.getFileName().toString().split("\\.")[0]).toList();
    }
  }

  /**
   * The class that protoc makes for a file, which yields its name to a message that has the same.
   */
  private static Class<?> generated(String file) throws ClassNotFoundException {
    String name = "io.caxton.v1." + LOWER_UNDERSCORE.to(UPPER_CAMEL, file);
    try {
      return Class.forName(name + "OuterClass");
    } catch (ClassNotFoundException free) {
      return Class.forName(name);
    }
  }
}
