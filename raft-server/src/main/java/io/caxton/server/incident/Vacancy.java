package io.caxton.server.incident;

import io.caxton.server.engine.LiveState;
import io.caxton.v1.Incident;
import io.caxton.v1.IncidentKind;
import io.caxton.v1.StateHeader;
import java.util.OptionalLong;

/** A time without a leader that serves, as this node saw it. Times are monotonic milliseconds. */
final class Vacancy {
  /** When no further agent has come for so long, all have. */
  private static final long SETTLED_MILLIS = 700;

  private static final long LOOK_MILLIS = 20;
  private static final long REDIAL_MILLIS = 200;
  private static final long RECENT_MILLIS = 60_000;

  /** A leader's last record may be a second older than its end. */
  private static final long AWAY_MILLIS_MIN = 2_000;

  private final String lostLeader;
  private final long heardAt;
  private final long noticedAt;
  private final long appliedIndex;
  private OptionalLong electedAt = OptionalLong.empty();
  private long filledAt;

  /**
   * @param lostLeader empty if this process has not had one
   */
  Vacancy(String lostLeader, long heardAt, long noticedAt, long appliedIndex) {
    this.lostLeader = lostLeader;
    this.heardAt = heardAt;
    this.noticedAt = noticedAt;
    this.appliedIndex = appliedIndex;
  }

  boolean isStart() {
    return lostLeader.isEmpty();
  }

  void elected(boolean yes, long now) {
    electedAt = yes ? OptionalLong.of(electedAt.orElse(now)) : OptionalLong.empty();
  }

  void filled(long now) {
    filledAt = now;
  }

  boolean isRecent(long now) {
    return now - filledAt < RECENT_MILLIS;
  }

  /**
   * Whether all members of an older cluster started with this one, and their first leader was
   * replaced before it could report that. Asks them.
   */
  boolean isUntoldStartOfAll(Reporter reporter) {
    Reporter.Node node = reporter.node();
    StateHeader header = node.state().get().header();
    long ago = Reporter.nowMillis() - heardAt;
    long slack = (filledAt - heardAt) / 2;
    long since = node.wallClock().getAsLong() - ago - slack;
    return header.getTick() > ago
        && header.getIncidentLog().getIncidentsList().stream()
            .noneMatch(row -> row.getSubject().isEmpty() && row.getBeganWallMillis() >= since)
        && node.consensus().status().members().stream()
            .allMatch(
                member ->
                    node.peers()
                        .of(member)
                        .or(
                            () -> {
                              reporter.pause(REDIAL_MILLIS);
                              return node.peers().of(member);
                            })
                        .map(view -> Reporter.nowMillis() - view.getUptimeMillis())
                        .filter(
                            started ->
                                started >= Math.min(heardAt, noticedAt - slack)
                                    && started <= noticedAt + slack)
                        .isPresent());
  }

  /** This one and a later one as one. */
  Vacancy until(Vacancy later) {
    Vacancy both = new Vacancy(lostLeader, heardAt, noticedAt, appliedIndex);
    both.electedAt = later.electedAt;
    return both;
  }

  /** This node has led since {@code ledAt}, with the log applied up to {@code ledIndex}. */
  void report(Reporter reporter, long ledAt, long ledIndex) {
    Incident.Builder row = row(reporter).setEntries(Math.max(0, ledIndex - appliedIndex));
    long cameAt = ledAt;
    while (Reporter.nowMillis() - cameAt < SETTLED_MILLIS
        && cameAt - ledAt <= row.getObjectiveMillis()) {
      reporter.pause(LOOK_MILLIS);
      long agents = reporter.node().connectedAgents().getAsLong();
      if (agents > row.getAgents()) {
        row.setAgents(agents);
        cameAt = Reporter.nowMillis();
      }
    }
    row.getPhasesBuilder()
        .setDiscoveryMillis(noticedAt - heardAt)
        .setElectionMillis(electedAt.orElse(ledAt) - noticedAt)
        .setReconciliationMillis(ledAt - electedAt.orElse(ledAt))
        .setRedistributionMillis(cameAt - ledAt)
        .setResumptionMillis(reporter.writeMillis());
    reporter.record(row);
  }

  private Incident.Builder row(Reporter reporter) {
    StateHeader header = reporter.node().state().get().header();
    long ago = Reporter.nowMillis() - heardAt;
    if (header.getGeneration() != header.getIncidentLog().getGeneration()) {
      return reporter.row(IncidentKind.INCIDENT_KIND_RESTORED, "", ago);
    }
    return isStart()
        ? withTimeBefore(
            reporter.row(IncidentKind.INCIDENT_KIND_RESTARTED, "", ago),
            reporter.node().inherited().get())
        : reporter.row(IncidentKind.INCIDENT_KIND_LEADER_LOST, lostLeader, ago);
  }

  /** A process that has just started did not see since when the majority is gone: the log tells. */
  private static Incident.Builder withTimeBefore(Incident.Builder row, LiveState.LastWrite last) {
    long millis = row.getBeganWallMillis() - last.wallMillis();
    if (last.wallMillis() == 0 || millis < AWAY_MILLIS_MIN) {
      return row;
    }
    return row.setAwayMillis(millis)
        .setRemark(
            last.ticking()
                ? "the cluster had no majority for that time before this restart"
                : "the unavailable time is an upper estimate, because the cluster was idle before"
                    + " this restart");
  }
}
