package io.caxton.server.metrics;

import io.caxton.state.agent.Objectives;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.index.RowKeys;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.AgentState;
import io.caxton.v1.Obligation;
import io.caxton.v1.Question;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * How the agents are, and how long somebody has waited for an answer of an agent or a person. Every
 * node tells it of the state that all have: a series is not to be added up over the nodes.
 */
public final class AgentMetrics implements MultiCollector {
  private final Supplier<State> newest;

  public AgentMetrics(Supplier<State> newest) {
    this.newest = newest;
  }

  @Override
  public MetricSnapshots collect() {
    State state = newest.get();
    GaugeSnapshot.Builder agents = gauge("caxton_agents", "Number of agents in each state");
    GaugeSnapshot.Builder slow =
        gauge(
            "caxton_agents_slow",
            "Live agents whose last recovery missed their recovery objective");
    GaugeSnapshot.Builder owed =
        gauge("caxton_answers_owed", "Questions that an agent or a person has not answered yet");
    GaugeSnapshot.Builder longest =
        gauge("caxton_answer_owed_seconds_max", "Age of the oldest unanswered question");
    // The default one from the start: an alarm on a rise misses a series that begins with it.
    Set<String> fleets = new TreeSet<>(state.fleets());
    fleets.add(Fleets.nameOf(""));
    for (String fleet : fleets) {
      count(state.agents(fleet).values())
          .forEach(
              (how, count) ->
                  agents.dataPoint(point(count, Labels.of("fleet", fleet, "state", name(how)))));
      TableView<Obligation> questions = state.obligations(fleet);
      Labels labels = Labels.of("fleet", fleet);
      slow.dataPoint(point(slow(state, fleet), labels));
      TableView<Question> asked = state.fleet(fleet).table(FleetTable.QUESTIONS);
      byte[] open = RowKeys.open().build();
      LongSummaryStatistics ages =
          LongStream.concat(
                  questions
                      .scan(ObligationKeys.prefix(ObligationKeys.OWED, ""))
                      .limit(1)
                      .mapToLong(one -> state.tick() - one.getSinceTick()),
                  asked
                      .scan(open)
                      .limit(1)
                      .mapToLong(one -> state.wallMillis() - one.getAskedWallMillis()))
              .summaryStatistics();
      owed.dataPoint(point((double) (questions.size() + asked.count(open)), labels));
      longest.dataPoint(point(Math.max(0, ages.getMax()) / 1e3, labels));
    }
    return MetricSnapshots.of(agents.build(), slow.build(), owed.build(), longest.build());
  }

  private static GaugeSnapshot.Builder gauge(String name, String help) {
    return GaugeSnapshot.builder().name(name).help(help);
  }

  private static GaugeDataPointSnapshot point(double value, Labels labels) {
    return new GaugeDataPointSnapshot(value, labels, null);
  }

  private static Map<AgentState, Integer> count(Collection<Agent> agents) {
    Map<AgentState, Integer> counts = new EnumMap<>(AgentState.class);
    for (AgentState state : AgentState.values()) {
      if (state != AgentState.AGENT_STATE_UNSPECIFIED && state != AgentState.UNRECOGNIZED) {
        counts.put(state, 0);
      }
    }
    agents.forEach(agent -> counts.merge(agent.getState(), 1, Integer::sum));
    return counts;
  }

  private static int slow(State state, String fleet) {
    return (int)
        state.agents(fleet).values().stream()
            .filter(
                agent -> agent.getLeaseUntilTick() > 0 && Objectives.used(state, fleet, agent) > 1)
            .count();
  }

  private static String name(AgentState state) {
    return state.name().substring("AGENT_STATE_".length()).toLowerCase(Locale.ROOT);
  }
}
