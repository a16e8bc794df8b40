package io.caxton.client.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PruningTest {
  private static final ByteString CONTENT = ByteString.copyFromUtf8("content");

  @TempDir Path folder;
  private ObjectStore store;
  private ByteString reference;
  private String hash;

  @BeforeEach
  void save() throws IOException {
    store = ObjectStore.folder(folder);
    reference = References.in(store, 256).save(CONTENT, "text/plain");
    hash = store.list().firstKey();
  }

  private void assertReadable() {
    assertThat(References.in(store, 256).load(reference)).isEqualTo(CONTENT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".unused"})
  void shouldKeepTheIntactOfTwoCopies(String corrupt) throws IOException {
    for (Set<String> referred : List.of(Set.of(hash), Set.<String>of())) {
      store.put(hash + ".unused", CONTENT.toByteArray());
      store.put(hash + corrupt, new byte[7]);
      assertReadable();

      Pruning.plan(store, referred, Instant.MAX).run(store);

      assertReadable();
      assertThat(store.list()).hasSize(1);
    }
  }

  @Test
  void shouldKeepAnObjectWhoseCopyIsCorrupt() {
    ObjectStore corrupting =
        new ObjectStore() {
          @Override
          public void put(String name, byte[] content) throws IOException {
            store.put(name, new byte[content.length]);
          }

          @Override
          public Optional<byte[]> get(String name) throws IOException {
            return store.get(name);
          }

          @Override
          public SortedMap<String, ObjectStore.Entry> list() throws IOException {
            return store.list();
          }

          @Override
          public void delete(String name) throws IOException {
            store.delete(name);
          }
        };

    assertThatThrownBy(() -> Pruning.plan(store, Set.of(), Instant.MAX).run(corrupting))
        .hasMessageContaining("was kept");
    assertReadable();
  }
}
