package io.caxton.client.store;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Removes objects that nobody refers to, in two steps with a grace before each: first one is set
 * aside, where it can still be read; a later run deletes it, or brings it back. So a writer that
 * stores the same bytes again at that moment loses nothing.
 */
public record Pruning(
    List<String> setAside, List<String> broughtBack, List<String> deleted, List<String> missing) {
  /**
   * @param referred the hashes that the cluster holds
   * @param before what was written later is left alone
   */
  public static Pruning plan(ObjectStore store, Set<String> referred, Instant before)
      throws IOException {
    SortedMap<String, ObjectStore.Entry> all = store.list();
    Pruning plan =
        new Pruning(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (String hash :
        all.keySet().stream()
            .map(name -> name.replace(References.SET_ASIDE, ""))
            .filter(name -> name.matches("[0-9a-f]{64}"))
            .distinct()
            .toList()) {
      ObjectStore.Entry aside = all.get(hash + References.SET_ASIDE);
      if (referred.contains(hash)) {
        if (aside != null) {
          plan.broughtBack.add(hash);
        }
      } else if (all.getOrDefault(hash, aside).written().isBefore(before)) {
        (all.containsKey(hash) ? plan.setAside : plan.deleted).add(hash);
      }
    }
    referred.stream()
        .filter(hash -> !all.containsKey(hash) && !all.containsKey(hash + References.SET_ASIDE))
        .sorted()
        .forEach(plan.missing::add);
    return plan;
  }

  /** May be broken off; not two at a time. */
  public void run(ObjectStore store) throws IOException {
    for (String hash : broughtBack) {
      move(store, hash, hash + References.SET_ASIDE, hash);
    }
    for (String hash : setAside) {
      move(store, hash, hash, hash + References.SET_ASIDE);
    }
    for (String hash : deleted) {
      store.delete(hash + References.SET_ASIDE);
    }
  }

  /**
   * Never overwrites an intact copy with a corrupt one, and reads the copy back before deleting.
   */
  private static void move(ObjectStore store, String hash, String from, String to)
      throws IOException {
    Optional<byte[]> source = store.get(from);
    if (source.isEmpty()) {
      return;
    }
    byte[] content = source.get();
    if (!Hashing.sha256().hashBytes(content).toString().equals(hash)) {
      content = store.get(to).orElse(content);
    }
    store.put(to, content);
    if (!Arrays.equals(store.get(to).orElse(null), content)) {
      throw new IOException(
          "the store did not return " + to + " as it was written, so " + from + " was kept");
    }
    store.delete(from);
  }
}
