package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.route.Candidate;
import io.caxton.v1.Agent;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Obligation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One agent's view of the inbox and obligation tables. Only its counters are on the heap. */
public final class Mailbox {
  static final Comparator<Mailbox> LEAST_LOADED =
      Comparator.comparingInt(Mailbox::load).thenComparing(Mailbox::agentId);

  /** One command gives all delivered messages back when their epoch ends. */
  static final int DELIVERED_MAX = 10_000;

  private final Fleet fleet;
  private final String agentId;

  // By index tag; most agents need few of them.
  private final Map<Character, KeyCount> counts = new HashMap<>(4);

  // Messages that are not acked, and places that a commit under decision has reserved: in all, and
  // by the name of the capability. Providers are sorted by it: only Providers changes it.
  private final KeyCount load;
  private final Map<String, KeyCount> loads = new HashMap<>();
  // The agent as it was last told to Providers: older than the stored one by renewals only.
  Agent agent = Agent.getDefaultInstance();
  // What it may be routed by now; empty unless it runs.
  Set<String> provided = Set.of();
  // The last command that told that something is ready.
  long readyToldPosition;

  Mailbox(Fleet fleet, String agentId) {
    this.fleet = fleet;
    this.agentId = agentId;
    load = new KeyCount(fleet.inbox(), prefix(InboxKeys.UNACKED));
  }

  public Fleet fleet() {
    return fleet;
  }

  String agentId() {
    return agentId;
  }

  /** Messages that wait for it or were delivered to it and are not acked. */
  public int load() {
    return load.get();
  }

  /** Whether there is a message for it, or an answer that it owes or is owed. */
  public boolean isUsed() {
    return first(InboxKeys.UNACKED) != null
        || first(InboxKeys.DEAD) != null
        || fleet.obligations().first(ObligationKeys.prefix(ObligationKeys.OWES, agentId)) != null
        || owed() > 0;
  }

  /** Of these, those to the capability of this name. */
  int loadOf(String name) {
    return routed(name).get();
  }

  private KeyCount routed(String name) {
    return loads.computeIfAbsent(
        name, unseen -> new KeyCount(fleet.inbox(), InboxKeys.routed(agentId, name).build()));
  }

  void changeLoad(String name, int by) {
    load.add(by);
    if (!name.isEmpty()) {
      routed(name).add(by);
    }
  }

  KeyCount deliveredCount() {
    return counts.computeIfAbsent(
        InboxKeys.DELIVERED, tag -> new KeyCount(fleet.inbox(), prefix(tag)));
  }

  KeyCount deadCount() {
    return counts.computeIfAbsent(InboxKeys.DEAD, tag -> new KeyCount(fleet.inbox(), prefix(tag)));
  }

  KeyCount owedCount() {
    return counts.computeIfAbsent(
        ObligationKeys.OWED,
        tag -> new KeyCount(fleet.obligations(), ObligationKeys.prefix(tag, agentId)));
  }

  /** How many replies it waits for. */
  public int owed() {
    return owedCount().get();
  }

  /** How many wait, delayed ones included. */
  public int waiting() {
    return load() - deliveredCount().get();
  }

  Candidate candidate(String name) {
    return new Candidate(agent, load(), loadOf(name));
  }

  /** The message to deliver next, or null if none can be delivered now. */
  public MessageEntry firstReady(int featureLevel) {
    return featureLevel >= FeatureLevel.TABLES && deliveredCount().get() >= DELIVERED_MAX
        ? null
        : first(InboxKeys.READY);
  }

  /** Delivered and not acked, in the inbox's order; a copy. */
  public List<MessageEntry> delivered() {
    return messages(InboxKeys.DELIVERED, Integer.MAX_VALUE);
  }

  /** Its first message in one of the {@link InboxKeys} indexes, or null. */
  MessageEntry first(char index) {
    InboxMessage row = fleet.inbox().first(prefix(index));
    return row == null ? null : new MessageEntry(fleet, row);
  }

  List<MessageEntry> messages(char index, int max) {
    return fleet
        .inbox()
        .scan(prefix(index))
        .limit(max)
        .map(row -> new MessageEntry(fleet, row))
        .toList();
  }

  /** Its oldest obligations in one of the {@link ObligationKeys} indexes. */
  List<Obligation> obligations(char index, int max) {
    return fleet.obligations().scan(ObligationKeys.prefix(index, agentId)).limit(max).toList();
  }

  private byte[] prefix(char index) {
    return InboxKeys.prefix(index, agentId);
  }
}
