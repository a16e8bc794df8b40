package io.caxton.client.agent.recovery;

import com.google.protobuf.ByteString;
import io.caxton.client.CaxtonException;
import io.caxton.client.Checkpoints;
import io.caxton.client.agent.state.Sha256;
import io.caxton.client.agent.state.StateStore;
import io.caxton.client.envelope.Envelopes;
import io.caxton.client.store.References;
import io.caxton.v1.Checkpoint;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.StateReference;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Fetches the bytes of a checkpoint and checks that they are what was saved. */
final class CheckpointLoader {
  /** The bytes are not what was saved: the checkpoint before has to do. */
  static final class Damaged extends Exception {
    private static final long serialVersionUID = 1;

    Damaged(String cause) {
      super(cause);
    }
  }

  private final Checkpoints checkpoints;
  private final Envelopes envelopes;
  private final Optional<StateStore> store;

  CheckpointLoader(Checkpoints checkpoints, Optional<StateStore> store, References references) {
    envelopes = new Envelopes(references.codec());
    this.checkpoints = checkpoints;
    this.store = store;
  }

  /** Of the state itself, wherever it lies: a reference has no bytes of its own. */
  static long sizeBytes(Checkpoint checkpoint) {
    return checkpoint.hasReference()
        ? checkpoint.getReference().getSizeBytes()
        : checkpoint.getSizeBytes();
  }

  ByteString load(Checkpoint checkpoint) throws Damaged {
    if (checkpoint.hasReference()) {
      return envelopes.open(referenced(checkpoint.getReference()));
    }
    try {
      return CaxtonException.join(
              checkpoints.load(checkpoint.getAgentId(), checkpoint.getVersion()))
          .state();
    } catch (CaxtonException failure) {
      if (failure.reason() == ErrorReason.CHECKPOINT_DAMAGED) {
        throw new Damaged(failure.getMessage());
      }
      throw failure;
    }
  }

  /** A store that does not answer is no damage: nothing may be given up because of it. */
  private ByteString referenced(StateReference reference) throws Damaged {
    StateStore where =
        store.orElseThrow(
            () ->
                new IllegalStateException(
                    "the state is at "
                        + reference.getUri()
                        + ", but the agent has no store; set one with StatefulAgentBuilder.store"));
    ByteString bytes;
    try {
      bytes = where.load(reference.getUri());
    } catch (References.Altered altered) {
      throw new Damaged(reference.getUri() + ": " + altered.getMessage());
    } catch (IOException notReached) {
      throw new UncheckedIOException(
          "could not load the state at " + reference.getUri(), notReached);
    }
    if (bytes.size() != reference.getSizeBytes()) {
      throw new Damaged(
          reference.getUri() + " has " + bytes.size() + " bytes, not " + reference.getSizeBytes());
    }
    if (!Sha256.of(bytes).equals(reference.getSha256())) {
      throw new Damaged(reference.getUri() + " does not match the hash saved in the checkpoint");
    }
    return bytes;
  }
}
