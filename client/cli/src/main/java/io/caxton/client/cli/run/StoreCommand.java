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
    description = "Looks after the store of what is too large for the cluster.",
    subcommands = {StoreCommand.Prune.class})
public final class StoreCommand {
  @Command(
      name = "prune",
      description =
          "Sets aside what nobody refers to, and deletes what an earlier run has set aside. Exit"
              + " code 1 if an object is missing.",
      footer = {"", "Example:", "  caxton store prune --store objects --backups backups --yes"})
  static final class Prune extends ClientCommand {
    private static final String OWNER = "cluster";

    @Option(
        names = "--grace",
        paramLabel = "DURATION",
        converter = DurationConverter.class,
        description = "How long an object waits before each of the two steps (default: 7d).")
    private Duration grace = Duration.ofDays(7);

    @Option(names = "--yes", description = "Do it; without this nothing is changed.")
    private boolean yes;

    @Option(names = "--adopt", description = "The store is this cluster's, whatever it looks like.")
    private boolean adopt;

    @Mixin private BackupProtection backups;

    @Override
    public int run(CaxtonClient client) throws IOException {
      try (ObjectStore store =
          connection
              .store()
              .orElseThrow(
                  () -> new CommandFailure(ExitCode.USAGE, "no store is named", "Give --store."))) {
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
              "this store is another cluster's",
              "If this cluster was restored from that one, add --adopt.");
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
              "this cluster refers to nothing in this store, and has never pruned it",
              "If the store is this cluster's, add --adopt.");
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
                "%d in use, %d set aside, %d brought back, %d deleted%s"
                        .formatted(
                            referred.size(),
                            plan.setAside().size(),
                            plan.broughtBack().size(),
                            plan.deleted().size(),
                            yes ? "." : ", if you add --yes.")
                    + (keptForBackups == 0 ? "" : "\n" + keptForBackups + " kept for backups.")
                    + plan.missing().stream()
                        .map(hash -> "\nMISSING: " + hash)
                        .collect(Collectors.joining()));
        return plan.missing().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
      }
    }
  }
}
