package io.caxton.client.agent.recovery;

import io.caxton.client.Fleet;
import io.caxton.client.Journals;
import io.caxton.client.SequenceStream;
import io.caxton.client.agent.state.AgentEvent;
import io.caxton.client.store.References;
import io.caxton.v1.Event;
import io.caxton.v1.ReadEventsRequest;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Reads an agent's own events. */
public final class EventReader {
  private final Journals journals;
  private final References references;
  private final String agentId;

  // Written by the stream's thread, while the caller waits for its end.
  private long firstWallMillis;

  public EventReader(Fleet fleet, String agentId) {
    journals = fleet.journals();
    references = fleet.references();
    this.agentId = agentId;
  }

  /**
   * Gives events to the consumer in their order and returns after the last one.
   *
   * @param toSeq 0 means the journal's end
   */
  public void read(long fromSeq, long toSeq, Consumer<List<AgentEvent>> consumer) {
    ReadEventsRequest request =
        ReadEventsRequest.newBuilder()
            .setAgentId(agentId)
            .setFromSeq(fromSeq)
            .setToSeq(toSeq)
            .build();
    try (SequenceStream stream =
        journals.read(
            request,
            (events, lastSeq) -> {
              if (firstWallMillis == 0 && !events.isEmpty()) {
                firstWallMillis = events.getFirst().getWallMillis();
              }
              consumer.accept(events.stream().map(this::loaded).toList());
            })) {
      stream.done().join();
    } catch (CompletionException wrapped) {
      if (wrapped.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw wrapped;
    }
  }

  private AgentEvent loaded(Event event) {
    return new AgentEvent(
        event.getSeq(), event.getPartitionKey(), references.load(event.getBody()));
  }

  /** When the first event that it gave was appended; 0 if there was none. */
  long firstWallMillis() {
    return firstWallMillis;
  }
}
