package io.caxton.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("api")
class DocumentCommandsTest {
  @RegisterExtension static final SharedNode shared = new SharedNode();

  private static String run(String arguments) {
    return shared.caxton(("document " + arguments).split(" ", -1)).output();
  }

  @Test
  void shouldStoreValuesExactlyAndCheckRevisions() {
    long revision =
        shared
            .json("document", "write", "--put", "a={\"b\": \"c=d,e\"}", "--put", "q=\"x\"")
            .get("revision")
            .getAsLong();

    assertThat(shared.client().documents().scan("").map(one -> one.getValue().toStringUtf8()))
        .containsExactly("{\"b\": \"c=d,e\"}", "\"x\"");
    assertThat(run("delete a --if-revision 1")).contains("is at revision " + revision);
    assertThat(run("delete a --if-revision " + revision)).contains("1 document deleted");
    assertThat(run("get a")).contains("no document");
  }

  @Test
  void shouldExplainBadInput() {
    assertThat(run("put a")).contains("either VALUE or --value-file");
    assertThat(run("put a b --ttl 0s")).contains("--ttl");
    assertThat(run("put a b --task t")).contains("without --fence");
    assertThat(run("write --put a=b --delete a")).contains("contradict");
    assertThat(run("purge --yes --prefix ")).contains("--prefix");
    assertThat(run("purge --all")).contains("--yes");
  }

  @Test
  void shouldNeedTheStoreForALargeValue(@TempDir Path folder) throws IOException {
    Path file = Files.write(folder.resolve("large"), new byte[3 << 20]);
    String store = "--store=" + Files.createDirectory(folder.resolve("objects"));

    assertThat(shared.caxton("document", "put", "a", "--value-file=" + file).output())
        .contains("--store");
    shared.json("document", "put", "a", "--value-file=" + file, store);

    assertThat(shared.json("store", "prune", "--grace=0s", store).get("in_use").getAsInt()).isOne();
    assertThat(run("get a")).contains("has no store").doesNotContain("Exception");
  }
}
