package io.caxton.client.durable;

import com.google.protobuf.ByteString;
import io.caxton.client.agent.FinalFailure;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.v1.Document;
import io.caxton.v1.DocumentWrite;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A keyed agent's state during one call. Changes are committed when the handler returns, so every
 * replay starts from the state before the call. Not thread-safe.
 */
public final class KeyedState<S> {
  private final KeyedAgent<S> agent;
  private final String key;
  private final Optional<Document> stored;
  private final LiveRun run;
  private final Object handlerScope;
  private S value;
  private boolean exists;

  KeyedState(KeyedAgent<S> agent, String key, Optional<Document> stored, LiveRun run) {
    this.agent = agent;
    this.key = key;
    this.stored = stored;
    this.run = run;
    handlerScope = run.scopeIdentity();
    value = stored.map(agent::decode).orElseGet(agent::initial);
    exists = stored.isPresent();
    run.stateRevision(stored.map(Document::getRevision).orElse(0L));
  }

  /** The key that the caller gave. */
  public String key() {
    return key;
  }

  /** Returns the current state. Changes that the handler makes to this object are committed too. */
  public S get() {
    return value;
  }

  /** Replaces the state. Inside a step or an effect, this fails the call. */
  public void set(S state) {
    if (!run.scopeIdentity().equals(handlerScope)) {
      throw run.fail(
          new FinalFailure(
              "the state cannot be changed inside a step or an effect, because a replay would skip"
                  + " the change. Return a value from it, and change the state afterwards"));
    }
    value = Objects.requireNonNull(state, "the state is null; use clear() to delete it");
    exists = true;
  }

  /** Replaces the state with a function of it, and returns the new state. */
  public S update(UnaryOperator<S> change) {
    set(change.apply(value));
    return value;
  }

  /** Returns to the initial state and deletes the stored one. */
  public void clear() {
    set(agent.initial());
    exists = false;
  }

  /** The revision condition keeps the call from undoing a concurrent deletion or repair. */
  DocumentWrite toWrite() {
    DocumentWrite.Builder write =
        DocumentWrite.newBuilder()
            .setKey(agent.documentKey(key))
            .setExpectedRevision(stored.map(Document::getRevision).orElse(0L));
    ByteString bytes = agent.encode(value, run.references());
    if (!exists && agent.isInitial(bytes)) {
      return write.setDelete(true).build();
    }
    boolean unchanged = stored.isPresent() && stored.get().getValue().equals(bytes);
    return (unchanged ? write.setCheckOnly(true) : write.setValue(bytes)).build();
  }
}
