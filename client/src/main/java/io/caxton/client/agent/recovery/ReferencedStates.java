package io.caxton.client.agent.recovery;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.state.StateStore;
import io.caxton.client.store.References;
import io.caxton.text.ReferenceText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Keeps an agent's states where its client keeps all else that is large. */
public record ReferencedStates(References references) implements StateStore {
  @Override
  public String save(String name, ByteString state) {
    // The state is already encrypted, because the checkpoint has the hash of the stored bytes.
    return references
        .withCodec(Optional.empty())
        .save(state, "application/octet-stream")
        .toStringUtf8();
  }

  @Override
  public ByteString load(String uri) throws IOException {
    if (!uri.startsWith(ReferenceText.PREFIX)) {
      throw new IOException(
          "the checkpoint is in a StateStore, but this agent has none; set one with"
              + " StatefulAgentBuilder.store");
    }
    try {
      return references.loadEncrypted(ByteString.copyFromUtf8(uri));
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }
}
