package io.caxton.client.cli.backup.store;

import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Text;
import io.caxton.client.store.ObjectStore;
import io.caxton.client.store.Pruning;
import io.caxton.client.store.References;
import io.caxton.v1.Backup;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the large objects that backups refer to. The objects are not part of a backup. */
public final class BackupObjects {
  private static final int SHOWN_MAX = 5;

  private final Optional<String> store;
  private final Optional<URI> endpoint;
  private final Map<String, Set<String>> intactByStore = new HashMap<>();

  /**
   * @param store overrides the store that a backup recorded
   */
  public BackupObjects(Optional<String> store, Optional<URI> endpoint) {
    this.store = store;
    this.endpoint = endpoint;
  }

  /** Why this backup's objects cannot be checked; empty if they can. */
  public Optional<String> unchecked(Backup backup) {
    if (!backup.hasReferences()) {
      return Optional.of("large objects were not checked, because this backup does not list them");
    }
    int count = backup.getReferences().getSha256Count();
    return count > 0 && place(backup).isEmpty()
        ? Optional.of(
            "the backup refers to "
                + Text.plural(count, "large object")
                + ", not checked without --store")
        : Optional.empty();
  }

  /** Reads every object, and describes those that are missing, corrupt or unreadable. */
  public List<String> problems(Backup backup) throws IOException {
    String place = place(backup);
    List<String> problems = new ArrayList<>();
    if (place.isEmpty() || backup.getReferences().getSha256Count() == 0) {
      return problems;
    }
    Set<String> intact = intactByStore.computeIfAbsent(place, first -> new HashSet<>());
    try (ObjectStore objects = ObjectStore.at(place, endpoint)) {
      for (String hash : backup.getReferences().getSha256List()) {
        try {
          if (!intact.contains(hash)) {
            References.fetch(objects, hash);
            intact.add(hash);
          }
        } catch (IOException e) {
          problems.add("reference " + hash + " in " + place + ": " + e.getMessage());
        }
      }
    }
    return problems;
  }

  /** The hashes that the store does not list. No object is read. */
  public List<String> missing(Backup backup) throws IOException {
    if (place(backup).isEmpty() || backup.getReferences().getSha256Count() == 0) {
      return List.of();
    }
    try (ObjectStore objects = ObjectStore.at(place(backup), endpoint)) {
      return Pruning.plan(objects, Set.copyOf(backup.getReferences().getSha256List()), Instant.MIN)
          .missing();
    }
  }

  /** Fails the command if {@link #problems} finds any. */
  public void requireIntact(Backup backup) throws IOException {
    List<String> problems = problems(backup);
    if (!problems.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the backup needs large objects that cannot be read: " + summary(problems),
          "If the store has moved, name it with --store. To restore without these objects, use"
              + " 'caxton backup restore --skip-objects'.");
    }
  }

  /** The first few problems, on one line. */
  public static String summary(List<String> problems) {
    return problems.size() <= SHOWN_MAX
        ? String.join("; ", problems)
        : String.join("; ", problems.subList(0, SHOWN_MAX))
            + "; and "
            + (problems.size() - SHOWN_MAX)
            + " more";
  }

  private String place(Backup backup) {
    return store.orElse(backup.getObjectStore());
  }
}
