package io.caxton.client.cli.drill;

import io.caxton.client.CaxtonClient;
import io.caxton.client.CaxtonException;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.cluster.ClusterRecoveries;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.DurationConverter;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.Json;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.NodeAddress;
import io.caxton.v1.NoteDrillRequest;
import io.caxton.v1.ReadOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The course of every drill: check, preview, cause, wait for the cluster's own report, keep it. */
abstract class Drill extends ClientCommand {
  private static final long PAUSE_NANOS = 100_000_000;

  @Option(
      names = "--yes",
      description = "Run the drill. Without --yes, the command only prints its plan.")
  private boolean yes;

  @Option(
      names = "--within",
      paramLabel = "DURATION",
      defaultValue = "2m",
      converter = DurationConverter.class,
      description =
          "Undo the fault and fail the drill if recovery takes longer than this (default:"
              + " ${DEFAULT-VALUE}).")
  Duration within;

  @Option(
      names = "--backup-age-max",
      paramLabel = "DURATION",
      defaultValue = "1d",
      converter = DurationConverter.class,
      description =
          "Run the drill only if the cluster has a backup newer than this (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration backupAgeMax;

  CaxtonClient client;
  GetNodeResponse leader;
  private long lastId;
  private long beganNanos;

  /** What it would do, in a sentence; throws if it cannot be done here. */
  abstract String plan() throws IOException;

  /** Causes the loss and undoes it, also if it fails; adds what came of it to the note. */
  abstract void cause(NoteDrillRequest.Builder note) throws IOException, InterruptedException;

  @Override
  public final int run(CaxtonClient through) throws IOException, InterruptedException {
    client = through;
    lastId = incidents().stream().mapToLong(Incident::getId).max().orElse(0);
    requireSafety();
    String plan = plan();
    if (!yes) {
      print(
          () -> Json.object("drill", spec.name(), "plan", plan, "done", false),
          () -> plan + "\nNothing was changed. To run the drill, add --yes.");
      return ExitCode.OK;
    }
    err().println(plan);
    beganNanos = System.nanoTime();
    NoteDrillRequest.Builder note = NoteDrillRequest.newBuilder().setDrill(spec.name());
    try {
      cause(note);
      await("not all nodes are ready", () -> Optional.of(unready()).filter(List::isEmpty));
    } catch (CommandFailure failure) {
      markWhatItCaused();
      throw failure;
    }
    List<Incident> rows = join(client.cluster().noteDrill(note.build())).getIncidentsList();
    boolean met = rows.stream().noneMatch(Incident::getMissed);
    print(
        () ->
            Json.object(
                "drill",
                spec.name(),
                "plan",
                plan,
                "done",
                true,
                "met",
                met,
                "incidents",
                rows.stream().map(ProtoJson::of).toList()),
        () -> ClusterRecoveries.text(rows));
    return met ? ExitCode.OK : ExitCode.FAILED;
  }

  private void markWhatItCaused() {
    try {
      List<Long> ids = incidents().stream().map(Incident::getId).filter(id -> id > lastId).toList();
      if (!ids.isEmpty()) {
        join(
            client
                .cluster()
                .noteDrill(
                    NoteDrillRequest.newBuilder()
                        .setDrill(spec.name())
                        .addAllIncidentIds(ids)
                        .build()));
      }
    } catch (CaxtonException notNow) {
      err().println("the incidents could not be marked as a drill: " + notNow.getMessage());
    }
  }

  private void requireSafety() {
    List<GetNodeResponse> views =
        join(client.cluster().status()).stream().flatMap(node -> node.view().stream()).toList();
    leader =
        Readiness.leader(views)
            .orElseThrow(() -> refused("no leader is available", "See 'caxton cluster status'."));
    List<String> unready = unready();
    if (!unready.isEmpty()) {
      throw refused(
          "these members are not ready: " + String.join(", ", unready),
          "See 'caxton cluster status'.");
    }
    if (views.stream()
        .noneMatch(
            view ->
                view.hasBackupAgeSeconds()
                    && view.getBackupAgeSeconds() < backupAgeMax.toSeconds())) {
      throw refused(
          "no backup is newer than " + Text.millis((double) backupAgeMax.toMillis()),
          "Take a backup first: caxton backup create backups");
    }
  }

  private List<String> unready() {
    return leader.getMembersList().stream()
        .filter(
            member ->
                join(client.cluster().node(member.getClientAddress()).status())
                    .view()
                    .filter(GetNodeResponse::getReady)
                    .isEmpty())
        .map(NodeAddress::getNodeId)
        .toList();
  }

  /** The voters, the leader first; refuses unless a majority is left without one of them. */
  final List<NodeAddress> votersToSpare() {
    List<NodeAddress> voters =
        leader.getMembersList().stream()
            .filter(member -> !member.getListener())
            .sorted(Comparator.comparing(member -> !member.getNodeId().equals(leader.getNodeId())))
            .toList();
    if (voters.size() < 3) {
      throw refused(
          "a cluster with fewer than three voters loses its majority when one fails",
          "Use a cluster of at least three nodes, such as one from 'caxton cluster start'.");
    }
    return voters;
  }

  private static CommandFailure refused(String why, String advice) {
    return new CommandFailure(ExitCode.UNAVAILABLE, "cannot run the drill: " + why, advice);
  }

  private List<Incident> incidents() {
    return join(client.cluster().incidents(ReadOptions.getDefaultInstance())).getIncidentsList();
  }

  /** Waits for a new row; gives its id. */
  final long awaitRow(String complaint, Predicate<Incident> wanted) {
    return await(
            complaint,
            () ->
                incidents().stream()
                    .filter(row -> row.getId() > lastId && wanted.test(row))
                    .findFirst())
        .getId();
  }

  final long awaitEnded(IncidentKind kind, String subject) {
    return awaitRow(
        "the cluster did not report a recovery",
        row -> row.getKind() == kind && row.getSubject().equals(subject) && !row.getOpen());
  }

  final long awaitElection() {
    return awaitRow(
        "the cluster did not report a new leader",
        row -> row.getKind() == IncidentKind.INCIDENT_KIND_LEADER_LOST);
  }

  /** Looks again and again, also while the cluster does not answer. */
  final <T> T await(String complaint, Supplier<Optional<T>> look) {
    String last;
    do {
      try {
        Optional<T> found = look.get();
        if (found.isPresent()) {
          return found.get();
        }
        last = "";
      } catch (CaxtonException notNow) {
        last = ": " + notNow.getMessage();
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    } while (System.nanoTime() - beganNanos < within.toNanos());
    throw givenUp(complaint + last);
  }

  final CommandFailure givenUp(String complaint) {
    return new CommandFailure(
        ExitCode.FAILED,
        "the drill timed out after " + Text.millis((double) within.toMillis()) + ": " + complaint,
        "See 'caxton cluster status' and 'caxton cluster recoveries'.");
  }
}
