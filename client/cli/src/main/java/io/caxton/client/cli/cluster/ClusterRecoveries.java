package io.caxton.client.cli.cluster;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.text.Names;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Text;
import io.caxton.v1.Degradation;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentPhases;
import io.caxton.v1.ListIncidentsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "recoveries",
    description =
        "Lists incidents, such as a lost leader, node or agent, and how long each phase of recovery"
            + " took.",
    footer = {
      "",
      "An incident is marked MISSED if its recovery took longer than its recovery time objective.",
      "",
      "Example:",
      "  caxton cluster recoveries --json"
    })
public final class ClusterRecoveries extends ClientCommand {
  @Option(
      names = "--stale",
      description = "Read from any node, even if its state is out of date. Works without a quorum.")
  private boolean stale;

  @Override
  public int run(CaxtonClient client) {
    ListIncidentsResponse all = join(client.cluster().incidents(ListOptions.read(stale)));
    print(
        () -> ProtoJson.of(all),
        () ->
            waiting(all.getDegradation())
                + (all.getIncidentsCount() == 0 ? "no incidents" : text(all.getIncidentsList())));
    return ExitCode.OK;
  }

  private static String waiting(Degradation degradation) {
    return degradation.getCause().isEmpty()
        ? ""
        : "Low-criticality work has been held back since %s: %s.%n"
            .formatted(Names.wall(degradation.getSinceWallMillis()), degradation.getCause());
  }

  /** Two lines of each. */
  public static String text(List<Incident> incidents) {
    StringBuilder text = new StringBuilder();
    for (Incident row : incidents) {
      String what =
          row.getKind()
                  .name()
                  .replace("INCIDENT_KIND_", "")
                  .replace('_', ' ')
                  .toLowerCase(Locale.ROOT)
              + (row.getSubject().isEmpty() ? "" : ", " + row.getSubject());
      text.append(
          "%4d  %s  %s%n      %s%n"
              .formatted(
                  row.getId(),
                  Names.wall(row.getBeganWallMillis()),
                  Text.oneLine(what + ": " + String.join("; ", facts(row))),
                  phases(row.getPhases())));
    }
    return text.toString();
  }

  private static List<String> facts(Incident row) {
    List<String> facts = new ArrayList<>();
    facts.add(
        row.getOpen()
            ? "in progress"
            : time(row.getTookMillis())
                + (row.getMissed() ? ", MISSED the objective of " : ", within the objective of ")
                + time(row.getObjectiveMillis()));
    facts.add(row.getAwayMillis() == 0 ? "" : "unavailable for " + time(row.getAwayMillis()));
    facts.add(counted(row.getEntries(), "log record"));
    facts.add(counted(row.getAgents(), "agent"));
    facts.add(counted(row.getTasks(), "task"));
    facts.add(counted(row.getUpdates(), "update"));
    facts.add(counted(row.getSteps(), "step"));
    facts.add(counted(row.getConflicts(), "conflict"));
    facts.add(row.getDrill().isEmpty() ? "" : "drill " + row.getDrill());
    facts.add(row.getRemark());
    facts.removeIf(String::isEmpty);
    return facts;
  }

  private static String counted(long count, String noun) {
    return count == 0 ? "" : Text.plural(count, noun);
  }

  private static String phases(IncidentPhases phases) {
    return IncidentPhases.getDescriptor().getFields().stream()
        .map(phase -> phase.getName().replace("_millis", " ") + time((Long) phases.getField(phase)))
        .collect(Collectors.joining(", "));
  }

  private static String time(long millis) {
    return Text.millis((double) millis);
  }
}
