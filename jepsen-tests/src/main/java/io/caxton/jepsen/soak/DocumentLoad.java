package io.caxton.jepsen.soak;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonClient;
import io.caxton.v1.Document;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Overwrites and deletes a fixed set of documents, and checks each before it changes again. */
final class DocumentLoad {
  private static final int KEYS = 100;

  private final CaxtonClient client;
  private final Retries retries;
  private final Map<String, ByteString> expected = new HashMap<>();

  DocumentLoad(CaxtonClient client, Retries retries) {
    this.client = client;
    this.retries = retries;
  }

  void changeOne(Random random) throws Exception {
    String key = "soak/" + random.nextInt(KEYS);
    Optional<Document> stored = retries.join("reading " + key, () -> client.documents().get(key));
    if (!stored.map(Document::getValue).equals(Optional.ofNullable(expected.remove(key)))) {
      throw new Violation("document " + key + " differs from its last acknowledged write");
    }
    if (random.nextInt(5) == 0) {
      retries.join("deleting " + key, () -> client.documents().delete(key));
      return;
    }
    byte[] value = new byte[(512 << 10) >> random.nextInt(14)];
    random.nextBytes(value);
    expected.put(key, ByteString.copyFrom(value));
    retries.join("writing " + key, () -> client.documents().put(key, expected.get(key)));
  }
}
