package io.caxton.jepsen.demo.agents;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.havoc.Havoc;
import io.caxton.jepsen.demo.havoc.HavocCluster;
import io.caxton.jepsen.demo.havoc.HavocOptions;
import io.caxton.jepsen.demo.process.HostProcesses;
import io.caxton.jepsen.demo.process.Supervised;
import io.caxton.jepsen.demo.state.Chain;
import io.caxton.jepsen.demo.state.StoredLife;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Sends messages to many stateful agents while their processes and the leaders are killed, and
 * compares every agent's state with the chain of the messages that were acknowledged.
 */
final class AgentsRun {
  private static final Duration ANSWERS = Duration.ofSeconds(120);
  private static final Duration ZOMBIES_END = Duration.ofSeconds(30);
  private static final long LOOK_MILLIS = 100;

  private final HavocOptions options;
  private final TemporaryCluster home;
  private final CaxtonClient client;

  private AgentsRun(HavocOptions options, TemporaryCluster home, CaxtonClient client) {
    this.options = options;
    this.home = home;
    this.client = client;
  }

  static AgentsReport run(HavocOptions options, Progress progress)
      throws IOException, InterruptedException {
    return HavocCluster.run(
        "agents",
        options.keep(),
        progress,
        (home, client) -> new AgentsRun(options, home, client).all(progress));
  }

  private AgentsReport all(Progress progress) throws IOException, InterruptedException {
    AgentsLoad load = new AgentsLoad(client, options.agents());
    AgentsStates states = new AgentsStates();
    List<String> addresses = home.cluster().addresses();
    HostProcesses hosts =
        new HostProcesses(
            home.children(),
            home.dir().resolve("agents"),
            options.hosts(),
            this::agents,
            mine -> Supervised.command(AgentsHost.class, addresses, mine),
            states);
    Havoc havoc = new Havoc(home, client, hosts, options.seed());
    havoc.rage(options, load, progress);
    load.ask();
    progress.say("Asking every agent for its state.");
    awaitStates(states);
    return report(load, states.all(), hosts, havoc);
  }

  private List<String> agents(int host) {
    return IntStream.range(0, options.agents())
        .filter(agent -> options.hostOf(agent) == host)
        .mapToObj(HavocOptions::agentId)
        .toList();
  }

  private void awaitStates(AgentsStates states) throws InterruptedException {
    long until = System.nanoTime() + ANSWERS.toNanos();
    while (states.size() < options.agents() && System.nanoTime() - until < 0) {
      Thread.sleep(LOOK_MILLIS);
    }
  }

  private AgentsReport report(
      AgentsLoad load, Map<String, String> states, HostProcesses hosts, Havoc havoc)
      throws InterruptedException {
    List<String> faults = new ArrayList<>(load.faults());
    faults.addAll(hosts.faults());
    long counted = 0;
    int equal = 0;
    for (int i = 0; i < options.agents(); i++) {
      String agent = HavocOptions.agentId(i);
      String expected = load.expected(i).text();
      StoredLife<Chain> life = new StoredLife<>(client, agent, Chain.TYPE);
      counted += life.counted();
      String said = states.getOrDefault(agent, "nothing");
      String stored = life.replayed().text();
      if (said.equals(expected) && stored.equals(expected)) {
        equal++;
      } else {
        faults.add(
            "%s should have the state %s, but reports %s, and the cluster holds %s"
                .formatted(agent, expected, said, stored));
      }
    }
    Answers answers =
        Answers.to(
            client,
            AgentsLoad.SENDER,
            IntStream.range(0, options.agents()).mapToObj(HavocOptions::agentId).toList());
    faults.addAll(answers.faults());
    return new AgentsReport(
        options,
        load.acknowledged(),
        counted,
        equal,
        answers.questions(),
        hosts.recoveries(),
        hosts.lost(),
        havoc.hostsKilled(),
        havoc.zombies(),
        havoc.leadersKilled(),
        hosts.haunting(ZOMBIES_END),
        hosts.fallen(),
        faults);
  }
}
