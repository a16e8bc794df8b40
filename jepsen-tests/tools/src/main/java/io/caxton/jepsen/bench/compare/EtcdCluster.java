package io.caxton.jepsen.bench.compare;

import com.google.protobuf.ByteString;
import io.caxton.client.cluster.Children;
import io.caxton.client.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** Members of etcd on loopback, with its default settings. */
final class EtcdCluster {
  private static final Duration START = Duration.ofMinutes(1);
  private static final long LOOK_MILLIS = 100;

  /** Load with everybody in, before a kill. */
  private static final long QUIET_MILLIS = 2_000;

  private record Member(String name, int clientPort, String peerUrl) {}

  private final Path program;
  private final Path dir;
  private final Children children;
  private final List<Member> members = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /**
   * @param children the members end with them
   */
  EtcdCluster(Path program, Path dir, Children children, int size) {
    this.program = program;
    this.dir = dir;
    this.children = children;
    FreePorts free = new FreePorts();
    for (int i = 0; i < size; i++) {
      members.add(new Member("e" + i, free.next(), url(free.next())));
    }
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  List<Integer> ports() {
    return members.stream().map(Member::clientPort).toList();
  }

  List<Long> pids() {
    return processes.stream().map(Process::pid).toList();
  }

  /** Returns when all know their leader. */
  void start(EtcdClient client) throws IOException, InterruptedException {
    for (Member member : members) {
      processes.add(start(member));
    }
    awaitLeader(client);
  }

  /** Gives the milliseconds until a write succeeds; returns when all are in again. */
  long killLeader(EtcdClient client) throws IOException, InterruptedException {
    Thread.sleep(QUIET_MILLIS);
    int leader = awaitLeader(client);
    long killed = System.nanoTime();
    processes.get(leader).destroyForcibly();
    client.put("probe", ByteString.EMPTY).join();
    long millis = (System.nanoTime() - killed) / 1_000_000;
    processes.get(leader).waitFor();
    processes.set(leader, start(members.get(leader)));
    awaitLeader(client);
    return millis;
  }

  private Process start(Member member) throws IOException {
    String all =
        members.stream().map(one -> one.name + "=" + one.peerUrl).collect(Collectors.joining(","));
    return children.start(
        new ProcessBuilder(
                program.toString(),
                "--name=" + member.name,
                "--data-dir=" + dir.resolve(member.name),
                "--listen-client-urls=" + url(member.clientPort),
                "--advertise-client-urls=" + url(member.clientPort),
                "--listen-peer-urls=" + member.peerUrl,
                "--initial-advertise-peer-urls=" + member.peerUrl,
                "--initial-cluster=" + all,
                // Else it refuses writes at 2 GiB.
                "--quota-backend-bytes=" + (8L << 30),
                // Else it logs a line for each call that takes 100 ms.
                "--logger=zap",
                "--log-level=error")
            .redirectErrorStream(true)
            .redirectOutput(log(member).toFile()));
  }

  private Path log(Member member) {
    return dir.resolve(member.name + ".log");
  }

  int awaitLeader(EtcdClient client) throws IOException, InterruptedException {
    long until = System.nanoTime() + START.toNanos();
    while (true) {
      OptionalInt leader = client.findLeader();
      if (leader.isPresent()) {
        return leader.getAsInt();
      }
      for (int i = 0; i < members.size(); i++) {
        if (!processes.get(i).isAlive() || System.nanoTime() - until > 0) {
          throw new IOException("etcd did not start:\n" + Files.readString(log(members.get(i))));
        }
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }
}
