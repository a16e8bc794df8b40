package io.caxton.server.node.background;

import io.caxton.server.apart.Apart;
import io.caxton.server.config.Config;
import io.caxton.server.config.Settings;
import io.caxton.server.consensus.ConsensusStatus;
import io.caxton.server.degrade.Degrader;
import io.caxton.server.degrade.RoomierLeader;
import io.caxton.server.grpc.Api;
import io.caxton.server.incident.IncidentWatch;
import io.caxton.server.incident.Reporter;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.result.Effect;
import java.util.List;

/**
 * Who looks out for trouble of the cluster as a whole: losses, splits, overload, a leader short of
 * disk.
 */
public record Lookouts(
    IncidentWatch incidents, Degrader degrader, RoomierLeader roomier, Apart apart) {
  public static Lookouts of(Config config, Api.Node node, Api api) {
    return new Lookouts(
        new IncidentWatch(
            new Reporter.Node(
                node.nodeId(),
                node.consensus(),
                node.proposer(),
                node.engine().views()::newest,
                node.engine().live()::inherited,
                node.peers(),
                () ->
                    api.agents().stream()
                        .map(agent -> List.of(agent.fleet(), agent.agentId()))
                        .distinct()
                        .count(),
                node.wallClock(),
                config.get(Settings.FAILOVER_OBJECTIVE_MILLIS),
                config.get(Settings.RECOVERY_OBJECTIVE_MILLIS),
                node.blocking())),
        new Degrader(
            node.proposer(),
            node.lane(),
            node.freeSpace(),
            node.engine().live()::isDegraded,
            config.get(Settings.OVERLOAD_ITEMS)),
        new RoomierLeader(node.consensus(), node.freeSpace(), node.peers(), node.blocking()),
        node.apart());
  }

  void look(ConsensusStatus status, boolean leading, int featureLevel) {
    boolean kept = featureLevel >= FeatureLevel.INCIDENTS;
    incidents.look(status, leading, kept);
    apart.look(status);
    if (leading && kept) {
      degrader.look();
    }
  }

  /** Every second, on the leader. */
  public void lookSlowly() {
    incidents.lookAtMembers();
    roomier.look();
  }

  public void perform(Effect effect) {
    if (effect instanceof Effect.AgentLost lost) {
      incidents.lost(lost);
    }
  }
}
