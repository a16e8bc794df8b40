package io.caxton.client.agent.effect;

import com.google.common.base.Throwables;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.caxton.client.agent.OperationFailed;
import io.caxton.client.agent.failure.Classifier;
import io.caxton.v1.EntryKind;
import io.caxton.v1.FailedEntry;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Decides which failed tools of a handler's conversations a resume may repeat. */
public final class ToolOutages {
  private record Place(long thread, String prefix) {}

  private final Invocation live;
  private final ListMultimap<UUID, String> unanswered = ArrayListMultimap.create();

  /** Where each conversation's callbacks run, and the prefixes of the steps that they began. */
  private final SetMultimap<UUID, Place> places = HashMultimap.create();

  private final SetMultimap<UUID, String> steps = HashMultimap.create();

  /** The threads whose next effect is a tool that a model has requested. */
  private final Set<Long> requested = new HashSet<>();

  private final Map<String, String> readers = new LinkedHashMap<>();

  ToolOutages(Invocation live) {
    this.live = live;
  }

  public void callsBackHere(UUID conversation) {
    Place place = place(live.scope());
    synchronized (this) {
      places.put(conversation, place);
    }
  }

  public synchronized void requestedToolBegins() {
    requested.add(Thread.currentThread().threadId());
  }

  /**
   * The outage may lie behind a nested operation. A resumed child repeats nothing, so it counts
   * too.
   */
  public boolean isOutage(OperationFailed tool) {
    List<Throwable> causes = Throwables.getCausalChain(tool);
    return causes.stream().anyMatch(Classifier::wasTurnedAway)
        || causes.stream()
            .flatMap(cause -> live.ending.named(cause).stream())
            .flatMap(key -> live.history.find(key).stream())
            .anyMatch(
                entry ->
                    entry.getKind() == EntryKind.ENTRY_KIND_CHILD || Results.read(entry).outage());
  }

  /** A tool has met an outage, which the conversation may report to its model. */
  public synchronized void toolFailed(UUID conversation, OperationFailed failure) {
    live.ending.raised(failure).forEach(entry -> unanswered.put(conversation, entry.getKey()));
  }

  /** A callback's effect or child may be a fallback, so the failed tools must not run again. */
  synchronized void operationBegins(Scope scope, String key, EntryKind kind) {
    Place place = place(scope);
    if ((kind == EntryKind.ENTRY_KIND_EFFECT && requested.remove(place.thread()))
        || unanswered.isEmpty()) {
      return;
    }
    for (UUID conversation : new HashSet<>(unanswered.keySet())) {
      if (places.containsEntry(conversation, place)
          || steps.containsEntry(conversation, scope.prefix)) {
        if (acts(key, kind)) {
          unanswered.removeAll(conversation);
        } else if (kind == EntryKind.ENTRY_KIND_STEP) {
          steps.put(conversation, key + '/');
        }
      }
    }
  }

  /** A replay skips a step's code, so the history must tell. The caller holds the run's lock. */
  private boolean acts(String key, EntryKind kind) {
    return switch (kind) {
      case ENTRY_KIND_EFFECT, ENTRY_KIND_CHILD, ENTRY_KIND_GROUP -> true;
      default ->
          live.history.begunIn(key + '/').stream()
              .anyMatch(entry -> acts(entry.getKey(), entry.getKind()));
    };
  }

  /** Lets a resume repeat those tools, unless it keeps the outcome of this model call. */
  public <T> T answering(UUID conversation, String key, Supplier<T> modelCall) {
    Place place = place(live.scope());
    String reader = live.keySpace().prefix + Keys.escape(key);
    List<String> tools;
    synchronized (this) {
      places.replaceValues(conversation, Set.of(place));
      tools = unanswered.removeAll(conversation);
      tools.forEach(tool -> readers.put(tool, reader));
    }
    try {
      T response = modelCall.get();
      synchronized (this) {
        tools.forEach(readers::remove);
      }
      return response;
    } catch (RuntimeException failed) {
      // The conversation may turn to another model.
      synchronized (this) {
        unanswered.putAll(conversation, tools);
      }
      throw failed;
    }
  }

  synchronized List<FailedEntry> unread() {
    return readers.entrySet().stream()
        .map(
            tool ->
                FailedEntry.newBuilder()
                    .setKey(tool.getKey())
                    .setUnread(true)
                    .setReader(tool.getValue())
                    .build())
        .toList();
  }

  private static Place place(Scope scope) {
    return new Place(Thread.currentThread().threadId(), scope.prefix);
  }
}
