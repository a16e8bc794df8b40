package io.caxton.client.cli.route;

import io.caxton.client.cli.text.Names;
import io.caxton.v1.RouteStrategy;
import io.caxton.v1.Routing;
import io.caxton.v1.VersionMatch;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** How messages to a capability find an agent. */
final class RoutingOptions {
  /** As the command line says it. */
  enum Strategy {
    LEAST_LOADED(RouteStrategy.ROUTE_STRATEGY_LEAST_LOADED),
    ROUND_ROBIN(RouteStrategy.ROUTE_STRATEGY_ROUND_ROBIN),
    AFFINITY(RouteStrategy.ROUTE_STRATEGY_AFFINITY);

    private final RouteStrategy sent;

    Strategy(RouteStrategy sent) {
      this.sent = sent;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** As the command line says it. */
  enum Match {
    EXACT(VersionMatch.VERSION_MATCH_EXACT),
    AT_LEAST(VersionMatch.VERSION_MATCH_AT_LEAST);

    private final VersionMatch sent;

    Match(VersionMatch sent) {
      this.sent = sent;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @Option(
      names = "--strategy",
      paramLabel = "NAME",
      description = {
        "How to choose the agent that receives a message: least-loaded (fewest unacknowledged"
            + " messages, the default), round-robin, or affinity (the same agent for a whole"
            + " conversation).",
        "The route's only target must be the capability that has the route's name."
      })
  private Strategy strategy;

  @Option(
      names = "--version-match",
      paramLabel = "NAME",
      description =
          "Which capability versions can receive a message addressed to NAME:VERSION: exact (the"
              + " default), or at-least for that version and later ones.")
  private Match match;

  @Option(
      names = "--select",
      paramLabel = "KEY=VALUE",
      description =
          "Route the capability's messages only to agents with this label. Repeat the option to"
              + " require several labels.")
  private Map<String, String> selector = Map.of();

  /** Empty if no option of it is given. */
  Optional<Routing> given() {
    if (strategy == null && match == null && selector.isEmpty()) {
      return Optional.empty();
    }
    Routing.Builder routing = Routing.newBuilder().addAllSelector(Names.labels(selector));
    if (strategy != null) {
      routing.setStrategy(strategy.sent);
    }
    if (match != null) {
      routing.setVersionMatch(match.sent);
    }
    return Optional.of(routing.build());
  }

  static String text(Routing routing) {
    String strategy =
        routing.getStrategy() == RouteStrategy.ROUTE_STRATEGY_UNSPECIFIED
            ? "least-loaded"
            : Names.of(routing.getStrategy().getValueDescriptor())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    boolean atLeast = routing.getVersionMatch() == VersionMatch.VERSION_MATCH_AT_LEAST;
    String selector = Names.labels(routing.getSelectorList());
    return strategy
        + (atLeast ? ", requested version or later" : ", exact version")
        + (routing.getSelectorCount() == 0 ? "" : ", only agents labelled " + selector);
  }
}
