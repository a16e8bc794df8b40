package io.caxton.client.cli.route;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cli.call.ClientCommand;
import io.caxton.client.cli.call.Destructive;
import io.caxton.client.cli.call.ListOptions;
import io.caxton.client.cli.call.Pages;
import io.caxton.client.cli.text.Names;
import io.caxton.client.cli.text.Resets;
import io.caxton.client.cli.text.Sheet;
import io.caxton.client.console.ExitCode;
import io.caxton.client.console.ProtoJson;
import io.caxton.client.console.Table;
import io.caxton.v1.Agent;
import io.caxton.v1.DeleteRouteResponse;
import io.caxton.v1.ListRoutesRequest;
import io.caxton.v1.ListRoutesResponse;
import io.caxton.v1.PutRouteRequest;
import io.caxton.v1.ResolveRouteResponse;
import io.caxton.v1.ResolvedTarget;
import io.caxton.v1.Route;
import io.caxton.v1.RouteTarget;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "route",
    mixinStandardHelpOptions = true,
    description = {
      "Manages routes, which map names to agents, capabilities or queues.",
      "Clients resolve a route to find agents that can take work. A capability is a named skill"
          + " that agents declare when they register. A route named after a capability also"
          + " controls which agent receives the messages sent to that capability."
    },
    subcommands = {
      RouteCommand.Put.class,
      RouteCommand.Get.class,
      RouteCommand.ListAll.class,
      RouteCommand.Delete.class,
      RouteCommand.Resolve.class,
      RouteExplain.class
    })
public final class RouteCommand {
  @Command(
      name = "put",
      description = "Creates or replaces a route.",
      footer = {
        "",
        "Examples:",
        "  caxton route put reviews --to capability:review --to queue:reviews@10",
        "  caxton route put reviews --to agent:r1 --expect 0    # only if it is new",
        "  caxton route put ocr --to capability:ocr --strategy round-robin --version-match at-least"
      })
  static final class Put extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The route's name.")
    private String name;

    @Option(
        names = "--to",
        paramLabel = "KIND:NAME[@WEIGHT]",
        required = true,
        converter = TargetConverter.class,
        description =
            "A target of the route: agent:ID, capability:NAME or queue:NAME. Repeat the option for"
                + " up to 64 targets, in order of preference. The optional weight (0 to 1000000) is"
                + " stored for clients that choose between targets.")
    private List<RouteTarget> targets;

    @Option(
        names = "--label",
        paramLabel = "KEY=VALUE",
        description = "Attach this label to the route. Repeat the option for more labels.")
    private Map<String, String> labels = Map.of();

    @Option(
        names = "--expect",
        paramLabel = "REVISION",
        description =
            "Replace the route only if it has this revision (compare-and-set). Use 0 to require"
                + " that the route does not exist yet.")
    private Long expected;

    @Mixin private RoutingOptions routing;

    @Override
    public int run(CaxtonClient client) {
      PutRouteRequest.Builder request =
          PutRouteRequest.newBuilder()
              .setName(name)
              .addAllTargets(targets)
              .addAllLabels(Names.labels(labels));
      if (expected != null) {
        request.setExpectedRevision(expected);
      }
      routing.given().ifPresent(request::setRouting);
      Route before =
          ifFound(client.routes().get(name, ListOptions.read(false)))
              .map(found -> found.getRoute().toBuilder().clearLastAgentId().build())
              .orElse(Route.getDefaultInstance());
      Route route = join(client.routes().put(request.build()));
      Resets resets = new Resets(before, route);
      print(
          () -> resets.object(route),
          () ->
              sheet(route)
                  + resets.text(
                      "A put replaces the whole route. Repeat the options that you want to keep."));
      return ExitCode.OK;
    }
  }

  @Command(name = "get", description = "Shows a route's targets, routing strategy and revision.")
  static final class Get extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The route's name.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      Route route = join(client.routes().get(name, ListOptions.read(false))).getRoute();
      print(() -> ProtoJson.of(route), () -> sheet(route));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "list",
      description = "Lists routes, sorted by name.",
      footer = {"", "Example:", "  caxton route list --prefix team/a/"})
  static final class ListAll extends ClientCommand {
    @Mixin private ListOptions list;

    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only routes whose names start with this prefix.")
    private String prefix = "";

    @Override
    public int run(CaxtonClient client) {
      ListRoutesRequest.Builder request =
          ListRoutesRequest.newBuilder()
              .setNamePrefix(prefix)
              .addAllLabels(list.labels())
              .setRead(list.read());
      Pages.Items<Route> routes =
          Pages.all(
              list.limit(),
              page -> join(client.routes().list(request.setPage(page).build())),
              ListRoutesResponse::getRoutesList,
              ListRoutesResponse::getNextPageToken);
      print(
          () -> routes.object("routes"),
          () -> routes.items().isEmpty() ? "no routes" : table(routes.items()) + routes.note());
      return ExitCode.OK;
    }

    private static Table table(List<Route> routes) {
      Table table = new Table("NAME", "TARGETS", "LABELS", ">REVISION");
      routes.forEach(
          route ->
              table.row(
                  route.getName(),
                  targets(route),
                  Names.labels(route.getLabelsList()),
                  route.getRevision()));
      return table;
    }
  }

  @Command(name = "delete", description = "Deletes a route.")
  @Destructive
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The route's name.")
    private String name;

    @Option(
        names = "--expect",
        paramLabel = "REVISION",
        description = "Delete the route only if it has this revision.")
    private Long expected;

    @Override
    public int run(CaxtonClient client) {
      OptionalLong revision = expected == null ? OptionalLong.empty() : OptionalLong.of(expected);
      DeleteRouteResponse response = join(client.routes().delete(name, revision));
      print(() -> ProtoJson.of(response), () -> "deleted " + name);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "resolve",
      description = "Shows the agents that are currently available for each target of a route.")
  static final class Resolve extends ClientCommand {
    @Parameters(paramLabel = "NAME", description = "The route's name.")
    private String name;

    @Override
    public int run(CaxtonClient client) {
      ResolveRouteResponse response = join(client.routes().resolve(name, ListOptions.read(false)));
      print(() -> ProtoJson.of(response), () -> table(response.getTargetsList()));
      return ExitCode.OK;
    }

    private static Table table(List<ResolvedTarget> targets) {
      Table table = new Table("TARGET", "AGENTS");
      for (ResolvedTarget target : targets) {
        String agents =
            target.getAgentsList().stream().map(Agent::getId).collect(Collectors.joining(", "));
        table.row(
            TargetConverter.text(target.getTarget()),
            agents.isEmpty() ? "(none) " + target.getUnavailable() : agents);
      }
      return table;
    }
  }

  private static Sheet sheet(Route route) {
    return new Sheet()
        .line("name", route.getName())
        .line("targets", targets(route))
        .line("labels", Names.labels(route.getLabelsList()))
        .line("routing", route.hasRouting() ? RoutingOptions.text(route.getRouting()) : "")
        .line("revision", route.getRevision());
  }

  private static String targets(Route route) {
    return route.getTargetsList().stream()
        .map(TargetConverter::text)
        .collect(Collectors.joining(", "));
  }
}
