package io.caxton.client.cluster;

import io.caxton.client.cluster.LocalNode.Birth;
import io.caxton.client.console.CommandFailure;
import io.caxton.client.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The server processes that one folder describes. */
public final class LocalCluster {
  private final Path dir;
  private final boolean bound;
  private final Map<String, LocalNode> nodes = new TreeMap<>();

  /** Bound servers live on the pipes to their standard input, which must not be collected. */
  private final Map<String, Process> started = new ConcurrentHashMap<>();

  private ClusterFile file;

  private LocalCluster(Path dir, ClusterFile file, boolean bound) {
    this.dir = dir.toAbsolutePath().normalize();
    this.bound = bound;
    describe(file);
  }

  private void describe(ClusterFile now) {
    file = now;
    nodes.clear();
    now.nodes().forEach(place -> nodes.put(place.id(), new LocalNode(place, dir)));
  }

  /**
   * Describes a new cluster of nodes n1, n2 … in a folder; nothing is started yet. What a first
   * start that never got to a cluster left there is forgotten.
   *
   * @param basePort the client port of n1; empty: free ports
   * @param bound true: its servers end with this process
   * @param options more for each server's command line, now and later
   */
  public static LocalCluster create(
      Path dir, int count, OptionalInt basePort, boolean bound, List<String> options)
      throws IOException {
    FreePorts ports = new FreePorts();
    List<NodePlace> places = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      String id = "n" + i;
      places.add(
          basePort.isPresent()
              ? NodePlace.counted(id, i, basePort.getAsInt())
              : NodePlace.free(id, ports));
    }
    Optional<LocalCluster> before = open(dir);
    if (before.isPresent()) {
      before.get().abandon();
    }
    LocalCluster cluster =
        new LocalCluster(dir, new ClusterFile(places, false, List.of(), options), bound);
    cluster.checkStart(cluster.nodes(), options);
    cluster.file.save(dir);
    return cluster;
  }

  /** The cluster that the folder describes; empty if it has none. */
  public static Optional<LocalCluster> open(Path dir) throws IOException {
    return open(dir, false);
  }

  /**
   * @param bound true: the servers that it starts end with this process
   */
  static Optional<LocalCluster> open(Path dir, boolean bound) throws IOException {
    return ClusterFile.load(dir).map(file -> new LocalCluster(dir, file, bound));
  }

  public Path dir() {
    return dir;
  }

  public List<LocalNode> nodes() {
    return List.copyOf(nodes.values());
  }

  public List<String> addresses() {
    return nodes.values().stream().map(node -> node.place().clientAddress()).toList();
  }

  /** More for each server's command line. */
  public List<String> options() {
    return file.options();
  }

  public Optional<LocalNode> find(String id) {
    return Optional.ofNullable(nodes.get(id));
  }

  public LocalNode node(String id) {
    return find(id)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "there is no node '" + id + "' in " + dir,
                    "The cluster's nodes are " + String.join(", ", nodes.keySet()) + "."));
  }

  /**
   * Whether there is a cluster that could be lost. A first start that failed or was broken off
   * leaves none, and may be repeated in any way.
   */
  public boolean isFormed() throws IOException {
    boolean begun = false;
    for (LocalNode node : nodes()) {
      switch (node.data()) {
        case MEMBER -> {
          return true;
        }
        case BEGUN -> begun = true;
        case NONE -> {}
      }
    }
    return file.formed() && !begun;
  }

  /** A leader serves: from now on the nodes have something to lose. */
  void served() throws IOException {
    if (!file.formed() && Files.isDirectory(dir)) {
      file = file.withFormed();
      file.save(dir);
    }
  }

  /** Starts every node that does not run; gives those it started. */
  public List<LocalNode> startAll() throws IOException {
    List<LocalNode> down = down();
    requireData(down);
    Ports.requireFree(down, advice());
    boolean formed = isFormed();
    for (LocalNode node : down) {
      start(node, formed ? again(node) : Birth.BOOTSTRAP);
    }
    return down;
  }

  private List<LocalNode> down() throws IOException {
    List<LocalNode> down = new ArrayList<>();
    for (LocalNode node : nodes()) {
      if (node.process().isEmpty()) {
        down.add(node);
      }
    }
    return down;
  }

  private void requireData(List<LocalNode> down) throws IOException {
    if (!isFormed() || down.size() < nodes.size()) {
      return;
    }
    for (LocalNode node : down) {
      if (node.data() != NodeData.NONE) {
        return;
      }
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "the data of every node of the cluster in " + dir + " is gone",
        "Put "
            + dir
            + "/*/data back, run 'caxton backup restore', or start an empty cluster with"
            + " --bootstrap.");
  }

  /** Lets the next start form an empty cluster, if no node has anything of the one before. */
  public void beginAnew() throws IOException {
    for (LocalNode node : nodes()) {
      if (node.data() == NodeData.MEMBER) {
        throw new CommandFailure(
            ExitCode.USAGE,
            node.id()
                + " has data of the cluster in "
                + dir
                + ", but --bootstrap requires that no node has data",
            "Start the cluster without --bootstrap, or choose another folder with --dir.");
      }
    }
    file = file.unformed();
    file.save(dir);
  }

  private String advice() {
    return "Free the port, or give the cluster other ports: caxton cluster start --dir "
        + dir
        + " --base-port PORT";
  }

  /** Starts a node again. */
  public void start(LocalNode node) throws IOException {
    Ports.requireFree(List.of(node), advice());
    start(node, isFormed() ? again(node) : Birth.BOOTSTRAP);
  }

  /** One that joined is not among the peers, and goes on saying so. */
  private Birth again(LocalNode node) {
    return file.joined().contains(node.id()) ? Birth.JOIN : Birth.NONE;
  }

  private void start(LocalNode node, Birth birth) throws IOException {
    started.put(node.id(), node.start(file.peers(), birth, bound, file.options()));
  }

  /** Gives the stopped servers other ports, counted from this one, and other options. */
  public void change(OptionalInt basePort, List<String> options) throws IOException {
    ClusterFile next = file.withOptions(options);
    if (basePort.isPresent()) {
      List<NodePlace> places = new ArrayList<>();
      for (NodePlace place : file.nodes()) {
        places.add(NodePlace.counted(place.id(), places.size() + 1, basePort.getAsInt()));
      }
      next = next.withPlaces(places);
    }
    if (next.equals(file)) {
      return;
    }
    if (down().size() < nodes.size()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "the servers in " + dir + " are running, so their ports and settings cannot be changed",
          "Stop them first: caxton cluster stop --dir " + dir);
    }
    List<String> before = file.options();
    describe(next);
    checkStart(nodes(), before.equals(options) ? List.of() : options);
    file.save(dir);
  }

  /** Sets options that are known to be valid, which saves starting a process to check them. */
  void setValidOptions(List<String> options) {
    file = file.withOptions(options);
  }

  /** Refuses what would not start before anything is written. */
  private void checkStart(List<LocalNode> starting, List<String> newOptions) throws IOException {
    Ports.requireFree(
        starting, "Free the port, or choose another with --base-port (--port for 'caxton dev').");
    if (!newOptions.isEmpty()) {
      LocalNode.Answer answer = starting.getFirst().ask("config", file.peers(), file.options());
      if (answer.exitCode() != 0) {
        throw new CommandFailure(
            ExitCode.USAGE, answer.errors().strip(), "'caxton config' shows all settings.");
      }
    }
  }

  /** Ends what is left of a first start that never got to a cluster. */
  private void abandon() throws IOException {
    killAll();
    if (isFormed()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "the cluster in " + dir + " finished forming while this command ran",
          "Start it with its existing settings: caxton cluster start --dir " + dir);
    }
    for (LocalNode node : nodes()) {
      NodeData.forget(node.dataDir());
    }
  }

  /** Starts a further node, which waits as a listener until it is added to the members. */
  public LocalNode join(String id) throws IOException {
    NodePlace place = NodePlace.free(id, new FreePorts());
    file = file.withJoined(place);
    file.save(dir);
    LocalNode node = new LocalNode(place, dir);
    nodes.put(id, node);
    start(node, Birth.JOIN);
    return node;
  }

  /** A rescue may lose data: it is for nothing less. */
  public void requireMajorityLost() throws IOException {
    List<String> whole = new ArrayList<>();
    for (LocalNode one : nodes()) {
      if (one.data() == NodeData.MEMBER) {
        whole.add(one.id());
      }
    }
    if (2 * whole.size() > nodes.size()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "no rescue is needed, because a majority of the nodes ("
              + String.join(", ", whole)
              + ") still have their data",
          "Start those nodes: caxton cluster start --dir " + dir);
    }
  }

  /**
   * Leaves the cluster to one stopped node, as the only member of a new one.
   *
   * @param yes false: only gives what would be lost
   * @param copy the folder is a copy, and the other cluster may live on
   */
  public String rescue(LocalNode node, boolean yes, boolean copy) throws IOException {
    List<String> arguments = new ArrayList<>(file.options());
    if (yes) {
      arguments.add("--yes");
    }
    if (copy) {
      arguments.add("--copy");
    }
    LocalNode.Answer answer = node.ask("rescue", file.peersWith(node.place()), arguments);
    if (answer.exitCode() != 0 && (yes || answer.output().isEmpty())) {
      throw new CommandFailure(ExitCode.FAILED, answer.errors().strip(), "");
    }
    if (yes) {
      describe(file.leftTo(node.place()));
      file.save(dir);
    }
    return answer.output();
  }

  /** Stops a node that is no member any more, and describes it no longer; its folder stays. */
  public void forget(String id, Duration atMost) throws IOException {
    LocalNode node = nodes.get(id);
    if (node != null) {
      if (!node.stop(atMost)) {
        node.kill();
      }
      nodes.remove(id);
      file = file.without(id);
      file.save(dir);
    }
  }

  /** SIGKILL for all, at once. */
  public void killAll() throws IOException {
    for (LocalNode node : nodes()) {
      node.process().ifPresent(ProcessMark::kill);
    }
    for (LocalNode node : nodes()) {
      node.kill();
    }
  }

  /** The first of these nodes whose process has ended. */
  Optional<LocalNode> firstDead(List<LocalNode> of) throws IOException {
    for (LocalNode node : of) {
      if (node.process().isEmpty()) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }
}
