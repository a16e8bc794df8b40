package io.caxton.client.cli.run;

import com.google.common.collect.Sets;
import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.Text;
import io.caxton.client.store.ObjectStore;
import io.caxton.client.store.Pruning;
import io.caxton.v1.ListReferencesResponse;
import io.caxton.v1.Reference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "store",
    mixinStandardHelpOptions = true,
    description = "Maintains the external object store that holds data too large for the cluster.",
    subcommands = {StoreCommand.Prune.class})
public final class StoreCommand {
  @Command(
      name = "prune",
      description = {
        "Removes objects that the cluster no longer refers to from the object store.",
        "Removal takes two runs. The first sets an unused object aside, where it remains readable."
            + " A later run deletes the object, or restores it if it is in use again. Do not run"
            + " two prunes concurrently. Exits with code 1 if a referenced object is missing."
      },
      footer = {"", "Example:", "  caxton store prune --store objects --backups backups --yes"})
  static final class Prune extends ClientCommand {
    private static final String OWNER = "cluster";

    @Option(
        names = "--grace",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description =
            "The minimum age of an unused object before it is set aside, and the minimum time from"
                + " then until it is deleted (default: 7d).")
    private Duration grace = Duration.ofDays(7);

    @Option(
        names = "--yes",
        description =
            "Apply the changes. Without --yes, the command only reports what it would do.")
    private boolean yes;

    @Option(
        names = "--adopt",
        description =
            "Make this cluster the store's owner, for example after a restore. Objects that only"
                + " another cluster uses are then treated as unused.")
    private boolean adopt;

    @Mixin private BackupProtection backups;

    @Override
    public int run(CaxtonClient client) throws IOException {
      try (ObjectStore store =
          connection
              .store()
              .orElseThrow(
                  () ->
                      new CommandFailure(
                          ExitCode.USAGE,
                          "no object store was given",
                          "Give the store's directory or bucket with --store."))) {
        Instant before = Instant.now().minus(grace);
        Set<String> referred =
            Pages.all(
                    Integer.MAX_VALUE,
                    page -> join(client.cluster().references(page)),
                    ListReferencesResponse::getReferencesList,
                    ListReferencesResponse::getNextPageToken)
                .items()
                .stream()
                .map(Reference::getSha256)
                .collect(Collectors.toSet());
        byte[] owner =
            join(client.cluster().node(client.cluster().leaderAddress().orElseThrow()).get())
                .getClusterKeyBytes()
                .toByteArray();
        if (!adopt && !Arrays.equals(store.get(OWNER).orElse(owner), owner)) {
          throw new CommandFailure(
              ExitCode.USAGE,
              "this object store belongs to another cluster",
              "Check --store. If this cluster was restored from the owner's backup and replaces it,"
                  + " add --adopt.");
        }
        BackupProtection.Needed needed =
            backups.read(client, new String(owner, StandardCharsets.UTF_8));

        Pruning wanted = Pruning.plan(store, Sets.union(referred, needed.hashes()), before);
        boolean usesStore = !Set.copyOf(wanted.missing()).containsAll(referred);
        // Objects that are set aside remain readable, so only deletion has to wait.
        Pruning plan =
            needed.incomplete().isEmpty()
                ? wanted
                : new Pruning(wanted.setAside(), wanted.broughtBack(), List.of(), wanted.missing());
        int withheld = wanted.deleted().size() - plan.deleted().size();
        int keptForBackups = Sets.difference(needed.hashes(), referred).size();
        if (withheld > 0) {
          err()
              .println(
                  "caxton: "
                      + Text.plural(withheld, "unused object")
                      + " not deleted, because "
                      + needed.incomplete().orElseThrow());
        }
        if (!adopt && !plan.setAside().isEmpty() && !usesStore && store.get(OWNER).isEmpty()) {
          throw new CommandFailure(
              ExitCode.USAGE,
              "this cluster refers to nothing in this store and has never pruned it, so the store"
                  + " may belong to another cluster",
              "Check --store. If the store belongs to this cluster, add --adopt.");
        }
        if (yes && (adopt || usesStore)) {
          store.put(OWNER, owner);
        }
        if (yes) {
          plan.run(store);
        }
        print(
            () ->
                Json.object(
                    "done",
                    yes,
                    "in_use",
                    referred.size(),
                    "kept_for_backups",
                    keptForBackups,
                    "set_aside",
                    plan.setAside().size(),
                    "brought_back",
                    plan.broughtBack().size(),
                    "deleted",
                    plan.deleted().size(),
                    "withheld",
                    withheld,
                    "missing",
                    plan.missing()),
            () ->
                "%d in use, %d set aside, %d restored, %d deleted%s"
                        .formatted(
                            referred.size(),
                            plan.setAside().size(),
                            plan.broughtBack().size(),
                            plan.deleted().size(),
                            yes ? "." : ". This is a preview: add --yes to apply it.")
                    + (keptForBackups == 0 ? "" : "\n" + keptForBackups + " kept for backups.")
                    + plan.missing().stream()
                        .map(hash -> "\nMISSING: " + hash)
                        .collect(Collectors.joining()));
        return plan.missing().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
      }
    }
  }
}
