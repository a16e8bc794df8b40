package io.caxton.client.node;

import io.caxton.v1.GetNodeResponse;
import io.caxton.v1.NodeAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a client on one cluster. A restore or a rescue changes the cluster's key, so a new key is
 * accepted at the cluster's own addresses once the old cluster is gone. The Python and TypeScript
 * SDKs have the same rules. Thread-safe.
 */
final class ClusterGuard {
  /** How long a silent address can delay the choice of a cluster. */
  private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final GetNodeResponse DOWN = GetNodeResponse.getDefaultInstance();

  private final List<String> configured;
  private final ClientTimer timer;

  /** The addresses at which the chosen cluster has, or had, a node. */
  private final Set<String> own = new HashSet<>();

  /** The addresses that nodes with the current key have answered at or named. */
  private final Set<String> current = new HashSet<>();

  /** The keys of other clusters, by address. */
  private final Map<String, String> foreign = new TreeMap<>();

  /** The latest responses in the current search. */
  private final Map<String, GetNodeResponse> responses = new HashMap<>();

  private String key = "";
  private boolean compared;
  private OptionalLong waitingSinceNanos = OptionalLong.empty();
  private volatile Optional<String> rejection = Optional.empty();

  ClusterGuard(List<String> configured, ClientTimer timer) {
    this.configured = configured;
    this.timer = timer;
  }

  /** Present forever if the addresses named two clusters before either was chosen. */
  Optional<String> rejection() {
    return rejection;
  }

  /** Describes the nodes of other clusters that appeared after the choice. */
  synchronized Optional<String> warning() {
    return foreign.entrySet().stream()
        .findFirst()
        .map(
            other ->
                mixed("this client uses " + key, other.getKey() + " is in " + other.getValue()));
  }

  synchronized boolean allows(String address) {
    return rejection.isEmpty()
        && (key.isEmpty() ? compared : current.contains(address) && !foreign.containsKey(address));
  }

  synchronized boolean isForeign(String address) {
    return foreign.containsKey(address);
  }

  synchronized List<String> ownAddresses() {
    return List.copyOf(own);
  }

  /** The program's discovery function says that the cluster may have moved to this address. */
  synchronized void discovered(String address) {
    if (!configured.contains(address)) {
      own.add(address);
    }
  }

  synchronized void beginSearch() {
    responses.clear();
    waitingSinceNanos = OptionalLong.empty();
  }

  synchronized void down(String address) {
    responses.put(address, DOWN);
  }

  synchronized void silent(String address) {
    responses.remove(address);
  }

  /** Records a node's response, and returns whether requests may go to that node. */
  synchronized boolean admits(String address, GetNodeResponse node) {
    responses.put(address, node);
    if (key.isEmpty()) {
      choose(node);
    } else if (hasOtherKey(node) && isSuccessor(node)) {
      use(keyOf(node));
    }
    if (!key.isEmpty()) {
      responses.forEach(this::classify);
    }
    return allows(address);
  }

  /** Takes responses from outside a search into account, if no cluster has been chosen yet. */
  synchronized void compare(Map<String, GetNodeResponse> views) {
    if (key.isEmpty()) {
      responses.putAll(views);
      views.forEach(this::admits);
    }
  }

  private void choose(GetNodeResponse node) {
    Map<String, String> clusters = new LinkedHashMap<>();
    for (String address : configured) {
      clusters.putIfAbsent(keyAt(address), address + " is in " + keyAt(address));
    }
    clusters.remove("");
    List.copyOf(clusters.keySet())
        .forEach(each -> clusters.keySet().removeIf(old -> replaces(each, old)));
    if (clusters.size() > 1) {
      rejection = Optional.of(mixed(clusters.values().toArray(String[]::new)));
    }
    // The node's own peers are not awaited, so a hanging member delays nothing.
    List<String> others = configured.stream().filter(each -> !peers(node).contains(each)).toList();
    compared = rejection.isEmpty() && heardFrom(others);
    if (compared) {
      clusters.keySet().forEach(this::use);
    }
  }

  private void use(String chosen) {
    key = chosen;
    current.clear();
    foreign.values().removeIf(chosen::equals);
    waitingSinceNanos = OptionalLong.empty();
  }

  private void classify(String address, GetNodeResponse node) {
    if (keyOf(node).equals(key)) {
      current.add(address);
      current.addAll(peers(node));
      own.addAll(current);
      foreign.remove(address);
    } else if (hasOtherKey(node)
        && foreign.put(address, keyOf(node)) == null
        && !own.contains(address)) {
      System.getLogger("io.caxton.client")
          .log(System.Logger.Level.WARNING, warning().orElseThrow());
    }
  }

  /** A minority of the old cluster may outlive a rescue, which moves the position far ahead. */
  private boolean isSuccessor(GetNodeResponse node) {
    if (replaces(keyOf(node), key) || replaces(key, keyOf(node))) {
      return replaces(keyOf(node), key);
    }
    List<GetNodeResponse> old =
        responses.values().stream().filter(other -> keyOf(other).equals(key)).toList();
    List<String> running = old.stream().map(GetNodeResponse::getNodeId).toList();
    return own.stream().anyMatch(address -> keyAt(address).equals(keyOf(node)))
        && heardFrom(own)
        && old.stream()
            .allMatch(
                other -> other.getPosition() < node.getPosition() && !isMajority(running, other));
  }

  /** A rescue extends the key of the cluster that it replaces, unless an older release made it. */
  private static boolean replaces(String key, String old) {
    return old.contains("/") && key.startsWith(old + "+");
  }

  private static boolean isMajority(List<String> running, GetNodeResponse view) {
    List<String> voters =
        view.getMembersList().stream()
            .filter(member -> !member.getListener())
            .map(NodeAddress::getNodeId)
            .toList();
    return 2 * voters.stream().filter(running::contains).count() > voters.size();
  }

  private boolean heardFrom(Collection<String> addresses) {
    if (responses.keySet().containsAll(addresses)) {
      return true;
    }
    long now = timer.nanoTime();
    waitingSinceNanos = OptionalLong.of(waitingSinceNanos.orElse(now));
    return now - waitingSinceNanos.getAsLong() >= GRACE_NANOS;
  }

  private boolean hasOtherKey(GetNodeResponse node) {
    return !keyOf(node).isEmpty() && !keyOf(node).equals(key);
  }

  private String keyAt(String address) {
    return keyOf(responses.getOrDefault(address, DOWN));
  }

  /** Empty if unknown. A key is provisional before the first term, and old servers have a name. */
  private static String keyOf(GetNodeResponse node) {
    if (node.getTerm() == 0) {
      return "";
    }
    return node.getClusterKey().isEmpty() ? node.getClusterId() : node.getClusterKey();
  }

  private static List<String> peers(GetNodeResponse node) {
    return node.getMembersList().stream()
        .filter(member -> !member.getNodeId().equals(node.getNodeId()))
        .map(NodeAddress::getClientAddress)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  private static String mixed(String... places) {
    return "the addresses belong to different clusters ("
        + String.join("; ", places)
        + "). List the nodes of only one cluster";
  }
}
