package io.caxton.server.http.call;

import io.caxton.state.view.State;
import io.caxton.v1.Session;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the session that stands for an idempotency key. Sessions are replicated and bear a name, so
 * every node finds the same one: of several with a name, that with the lowest id. Thread-safe.
 */
final class KeyedSessions {
  /** No name that a client gives begins so by chance. */
  private static final String PREFIX = "Idempotency-Key: ";

  private final Supplier<State> newest;
  private final Map<String, Long> byName = new HashMap<>();
  private final TreeMap<Long, String> byId = new TreeMap<>();
  private long lookedAt;

  /**
   * @param newest each time a state as new as the one before, or a newer one
   */
  KeyedSessions(Supplier<State> newest) {
    this.newest = newest;
  }

  static String name(String key) {
    return PREFIX + key;
  }

  synchronized OptionalLong find(String key) {
    State state = newest.get();
    lookAtNew(state);
    Long id = byName.get(name(key));
    if (id != null && !state.sessions().containsKey(id)) {
      forget(id);
      return OptionalLong.empty();
    }
    return id == null ? OptionalLong.empty() : OptionalLong.of(id);
  }

  /** The oldest one while there are more than so many. */
  synchronized OptionalLong above(int sessionsMax) {
    if (byId.size() <= sessionsMax) {
      return OptionalLong.empty();
    }
    long oldest = byId.firstKey();
    forget(oldest);
    return OptionalLong.of(oldest);
  }

  /**
   * Ids rise, so only those above the last one are new. They rise by leaps, with the time of day.
   */
  private void lookAtNew(State state) {
    long last = state.header().getLastSessionId();
    if (last - lookedAt > state.sessions().size()) {
      state.sessions().values().stream()
          .filter(session -> session.getId() > lookedAt)
          .sorted(Comparator.comparingLong(Session::getId))
          .forEach(this::add);
    } else {
      for (long id = lookedAt + 1; id <= last; id++) {
        Optional.ofNullable(state.sessions().get(id)).ifPresent(this::add);
      }
    }
    lookedAt = last;
  }

  private void add(Session session) {
    String name = session.getClientName();
    if (name.startsWith(PREFIX) && byName.putIfAbsent(name, session.getId()) == null) {
      byId.put(session.getId(), name);
    }
  }

  private void forget(long id) {
    byName.remove(byId.remove(id));
  }
}
