package io.caxton.jepsen.demo.havoc;

import io.caxton.client.CaxtonClient;
import io.caxton.client.cluster.LocalNode;
import io.caxton.client.cluster.Readiness;
import io.caxton.client.cluster.TemporaryCluster;
import io.caxton.client.console.Progress;
import io.caxton.jepsen.demo.process.HostProcesses;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;

/** Kills, pauses and wakes processes with agents, and kills leaders, one after the other. */
public final class Havoc {
  private static final Duration READY = Duration.ofSeconds(90);
  private static final int FURTHER_SECONDS_MAX = 60;

  private final TemporaryCluster home;
  private final HostProcesses hosts;
  private final Random random;
  private final Readiness readiness;
  private int turns;
  private int hostsKilled;
  private int zombies;
  private int leadersKilled;

  public Havoc(TemporaryCluster home, CaxtonClient client, HostProcesses hosts, long seed) {
    this.home = home;
    this.hosts = hosts;
    random = new Random(seed);
    readiness = new Readiness(home.cluster(), client);
  }

  /**
   * Sends the load and goes on for as long as was asked, and until there was one of each kind. In
   * the end everybody is awake and serves, and all is answered.
   */
  public void rage(HavocOptions options, HavocLoad load, Progress progress)
      throws IOException, InterruptedException {
    Random chosen = new Random(options.seed() + 1);
    long began = System.nanoTime();
    try (Pace sending = new Pace(options.perSecond(), () -> load.sendNext(chosen))) {
      while (secondsSince(began) < options.seconds()
          || (!oneOfEach() && secondsSince(began) < options.seconds() + FURTHER_SECONDS_MAX)) {
        Thread.sleep(1_000 + random.nextInt(3_000));
        next(progress);
        progress.at(load.acknowledged());
      }
    }
    hosts.wake();
    readiness.awaitAll(READY);
    load.settle();
  }

  private static long secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1_000_000_000;
  }

  public boolean oneOfEach() {
    return hostsKilled > 0 && zombies > 0 && leadersKilled > 0;
  }

  /** The first three times one of each, then at random. */
  private void next(Progress progress) throws IOException, InterruptedException {
    int dice = turns < 3 ? turns : random.nextInt(4);
    turns++;
    switch (dice) {
      case 0, 3 -> {
        int host = random.nextInt(hosts.size());
        hosts.kill(host);
        hostsKilled++;
        progress.say("killed agent process " + (host + 1) + " of " + hosts.size());
      }
      case 1 -> {
        int host = random.nextInt(hosts.size());
        hosts.wake();
        if (hosts.pause(host)) {
          zombies++;
          progress.say("paused agent process " + (host + 1) + " and started a replacement");
        } else {
          progress.say("skipped a pause, because the chosen process's agents are still recovering");
        }
      }
      default -> {
        killLeader(progress);
        leadersKilled++;
      }
    }
  }

  private void killLeader(Progress progress) throws IOException {
    var views = readiness.awaitAll(READY);
    LocalNode leader = home.cluster().node(Readiness.leader(views).orElseThrow().getNodeId());
    leader.kill();
    progress.say("killed the leader " + leader.id());
    home.start(() -> home.cluster().start(leader));
  }

  public int hostsKilled() {
    return hostsKilled;
  }

  public int zombies() {
    return zombies;
  }

  public int leadersKilled() {
    return leadersKilled;
  }
}
