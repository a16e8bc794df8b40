package io.caxton.server.http.call;

import io.caxton.server.error.RefusedException;
import io.caxton.state.limit.IdempotencyKeys;
import io.caxton.state.view.State;
import io.caxton.v1.ErrorReason;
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
  /** Above {@code keys}, those that were first used at least {@code millis} ago are deleted. */
  record Retention(int keys, long millis) {}

  private record Key(String name, long usedTick) {}

  private final Supplier<State> newest;
  private final Map<String, Long> byName = new HashMap<>();
  private final TreeMap<Long, Key> byId = new TreeMap<>();
  private long lookedAt;

  /**
   * @param newest each time a state as new as the one before, or a newer one
   */
  KeyedSessions(Supplier<State> newest) {
    this.newest = newest;
  }

  static String name(String key) {
    return IdempotencyKeys.PREFIX + key;
  }

  /** Each identity has its own keys. */
  static String owned(String owner, String key) {
    return owner.isEmpty() ? key : owner + "\n" + key;
  }

  synchronized OptionalLong find(String key, String owner) {
    State state = newest.get();
    lookAtNew(state);
    Long id = byName.get(owned(owner, name(key)));
    if (id != null && !state.sessions().containsKey(id)) {
      forget(id);
      return OptionalLong.empty();
    }
    return id == null ? OptionalLong.empty() : OptionalLong.of(id);
  }

  /** Rejects a new key instead of deleting one that a client may still retry with. */
  synchronized void requireSpace(Retention limit) {
    if (byId.size() > limit.keys() && oldestKeptMillis(limit) > 0) {
      throw RefusedException.retryLater(
          ErrorReason.OVERLOADED,
          "the cluster holds its limit of "
              + limit.keys()
              + " recent idempotency keys: retry later, and put more items in each request",
          Math.max(1, oldestKeptMillis(limit)));
    }
  }

  private long oldestKeptMillis(Retention retention) {
    return byId.firstEntry().getValue().usedTick() + retention.millis() - newest.get().tick();
  }

  /** Removes the oldest key if there are too many and it has had its minimum lifetime. */
  synchronized OptionalLong above(Retention retention) {
    if (byId.size() <= retention.keys() || oldestKeptMillis(retention) > 0) {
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
    while (!byId.isEmpty() && !state.sessions().containsKey(byId.firstKey())) {
      forget(byId.firstKey());
    }
    long last = state.header().getLastSessionId();
    if (last - lookedAt > state.sessions().size()) {
      state.sessions().values().stream()
          .filter(session -> session.getId() > lookedAt)
          .sorted(Comparator.comparingLong(Session::getId))
          .forEach(session -> add(session, state));
    } else {
      for (long id = lookedAt + 1; id <= last; id++) {
        Optional.ofNullable(state.sessions().get(id)).ifPresent(session -> add(session, state));
      }
    }
    lookedAt = last;
  }

  private void add(Session session, State state) {
    String name = owned(session.getOwner(), session.getClientName());
    Long earlier = byName.get(name);
    if (earlier != null && !state.sessions().containsKey(earlier)) {
      forget(earlier);
    }
    if (session.getClientName().startsWith(IdempotencyKeys.PREFIX)
        && byName.putIfAbsent(name, session.getId()) == null) {
      // The stored tick is rounded down to a hundredth of the timeout.
      long usedTick =
          Math.min(state.tick(), session.getUsedTick() + session.getTimeoutMillis() / 100);
      byId.put(session.getId(), new Key(name, usedTick));
    }
  }

  private void forget(long id) {
    byName.remove(byId.remove(id).name());
  }
}
