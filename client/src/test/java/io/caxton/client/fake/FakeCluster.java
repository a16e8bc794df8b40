package io.caxton.client.fake;

import io.caxton.v1.NodeAddress;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/** An in-process cluster of nodes that share one state and let a test say who leads. */
public final class FakeCluster implements AutoCloseable {
  static {
    // What must come to pass comes late on a busy machine.
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    Awaitility.setDefaultPollInterval(Duration.ofMillis(10));
  }

  private final FakeState state = new FakeState();
  private final List<FakeNode> nodes = new ArrayList<>();
  private volatile Optional<FakeNode> leader = Optional.empty();
  private volatile Optional<FakeNode> foreign = Optional.empty();
  private final AtomicLong term = new AtomicLong();
  private volatile int leaseMillis = 10_000;

  private volatile String foreignKey = "another";
  private volatile String key = "caxton/" + UUID.randomUUID();

  public FakeCluster(int size) {
    this(size, InsecureServerCredentials.create());
  }

  public FakeCluster(int size, ServerCredentials credentials) {
    for (int i = 0; i < size; i++) {
      nodes.add(new FakeNode(this, "n" + i, credentials));
    }
    lead(0);
  }

  public FakeNode node(int i) {
    return nodes.get(i);
  }

  /** From now on, this node says that it belongs to another cluster. */
  public void makeForeign(int i) {
    foreign = Optional.of(nodes.get(i));
  }

  /** From now on, this node says that a rescue has made it the successor of the others. */
  public void rescue(int i) {
    foreignKey = key + "+rescued";
    makeForeign(i);
  }

  String key(FakeNode node) {
    return foreign.equals(Optional.of(node)) ? foreignKey : key;
  }

  List<NodeAddress> members() {
    return nodes.stream()
        .map(
            node ->
                NodeAddress.newBuilder()
                    .setNodeId(node.id)
                    .setClientAddress(node.address())
                    .build())
        .toList();
  }

  public String[] addresses() {
    return nodes.stream().map(FakeNode::address).toArray(String[]::new);
  }

  public void lead(int i) {
    term.incrementAndGet();
    leader = Optional.of(nodes.get(i));
  }

  /**
   * As another cluster would at the same addresses: it knows no session, and its terms begin anew.
   */
  public void beginAnew() {
    key = "caxton/" + UUID.randomUUID();
    state.forgetSessions();
    term.set(0);
    lead(0);
  }

  public void leadNobody() {
    leader = Optional.empty();
  }

  public Optional<FakeNode> leader() {
    return leader;
  }

  boolean leads(FakeNode node) {
    return leader.isPresent() && leader.get() == node;
  }

  /** The agents' lease that renewals answer. */
  public void leaseMillis(int millis) {
    leaseMillis = millis;
  }

  int leaseMillis() {
    return leaseMillis;
  }

  long term() {
    return term.get();
  }

  public FakeState state() {
    return state;
  }

  /** Gives ready tasks to grant streams with credit. */
  void pump() {
    leader.ifPresent(node -> node.grants().pump());
  }

  @Override
  public void close() {
    nodes.forEach(FakeNode::kill);
  }
}
