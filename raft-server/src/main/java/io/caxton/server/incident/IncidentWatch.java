package io.caxton.server.incident;

import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.state.result.Effect;
import io.caxton.v1.NodeRole;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * Every node notes when it misses its leader; the one that leads next reports. One thread looks.
 */
public final class IncidentWatch implements AutoCloseable {
  private record Term(long number, Reporter reporter, LostNodes nodes, LostAgents agents) {}

  private final Reporter.Node node;
  private volatile Optional<Term> led = Optional.empty();
  private Optional<Vacancy> vacancy = Optional.empty();
  private Optional<Vacancy> start = Optional.empty();
  private String leader = "";
  private long term = -1;
  private long heardAt = Reporter.nowMillis() - ManagementFactory.getRuntimeMXBean().getUptime();
  private long missed;

  public IncidentWatch(Reporter.Node node) {
    this.node = node;
  }

  /**
   * @param serving whether this node takes commands
   * @param reporting whether the state keeps incidents
   */
  public void look(ConsensusStatus status, boolean serving, boolean reporting) {
    long now = Reporter.nowMillis();
    boolean leads = serving && status.leaderReady();
    boolean follows = status.leaderId().filter(id -> !id.equals(node.id())).isPresent();
    if (!leads || led.filter(own -> own.number != status.term()).isPresent()) {
      close();
    }
    if (leads && reporting && led.isEmpty()) {
      Reporter reporter = new Reporter(node);
      led =
          Optional.of(
              new Term(status.term(), reporter, new LostNodes(reporter), new LostAgents(reporter)));
    }
    if (vacancy.isEmpty() && (!(leads || follows) || status.term() != term)) {
      vacancy = Optional.of(new Vacancy(leader, heardAt, now, status.applied().index()));
    }
    vacancy.ifPresent(open -> open.elected(status.role() == NodeRole.NODE_ROLE_LEADER, now));
    if (leads || follows) {
      vacancy.ifPresent(open -> filled(open, now, status.applied().index()));
      leader = status.leaderId().orElse(node.id());
      term = status.term();
      heardAt = now - Math.max(status.leaderSilenceMillis(), status.quorumSilenceMillis());
    }
  }

  /** Who is handed leadership stands without having missed a leader. */
  private void filled(Vacancy open, long now, long appliedIndex) {
    long before = missed;
    missed = count("raft_election_timeouts") + count("raft_leaders_found_gone");
    vacancy = Optional.empty();
    boolean waited = open.isStart() || missed != before;
    Optional<Vacancy> recentStart = start.filter(first -> first.isRecent(now));
    if (open.isStart()) {
      open.filled(now);
      start = Optional.of(open);
    }
    led.map(Term::reporter)
        .ifPresent(
            reporter ->
                reporter.follow(
                    () -> {
                      if (recentStart
                          .filter(first -> first.isUntoldStartOfAll(reporter))
                          .isPresent()) {
                        recentStart.get().until(open).report(reporter, now, appliedIndex);
                      } else if (waited) {
                        open.report(reporter, now, appliedIndex);
                      }
                    }));
  }

  private long count(String gauge) {
    return node.consensus().gauges().getOrDefault(gauge, () -> 0).getAsLong();
  }

  /** Every second. */
  public void lookAtMembers() {
    led.ifPresent(own -> own.nodes.look());
  }

  /** Any thread. */
  public void lost(Effect.AgentLost lost) {
    led.ifPresent(own -> own.agents.lost(lost));
  }

  @Override
  public void close() {
    led.ifPresent(own -> own.reporter.end());
    led = Optional.empty();
  }
}
