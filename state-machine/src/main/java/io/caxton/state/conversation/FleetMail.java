package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetPart;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.route.RouteRule;
import io.caxton.v1.Agent;
import io.caxton.v1.Conversation;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What is derived from the conversations, inboxes and obligations of one fleet. */
public final class FleetMail implements FleetPart {
  private static final Key<FleetMail> KEY = new Key<>(FleetMail::new);

  private final Fleet fleet;

  private final Map<String, Mailbox> mailboxes = new HashMap<>();
  private final Providers providers;

  // A command reads the same conversation many times, and a row on disk is parsed on each read.
  private Conversation latest;

  /** Tells a {@link MessageEntry} that its row may be out of date. */
  long inboxWrites;

  private FleetMail(Fleet fleet) {
    this.fleet = fleet;
    providers = new Providers(fleet);
  }

  public static FleetMail of(Fleet fleet) {
    return fleet.part(KEY);
  }

  /** Null if there is none. */
  public ConversationEntry conversation(String id) {
    return row(id) == null ? null : new ConversationEntry(fleet, id);
  }

  Conversation row(String id) {
    if (latest == null || !latest.getId().equals(id)) {
      latest = fleet.conversations().get(id);
    }
    return latest;
  }

  void put(Conversation row, boolean held) {
    fleet.conversations().put(row.getId(), row, ConversationKeys.of(row, held));
    latest = row;
  }

  void remove(String id) {
    fleet.conversations().remove(id);
    latest = null;
  }

  /**
   * Routing needs the mailboxes of providers and former providers. All others are made on demand.
   */
  void rebuild() {
    for (Agent agent : fleet.agents().rows().values()) {
      if (agent.getCapabilitiesCount() > 0
          || fleet.inbox().first(InboxKeys.prefix(InboxKeys.ROUTED, agent.getId())) != null) {
        providers.provide(mailbox(agent.getId()), agent);
      }
    }
  }

  /** The agent's, made if it has none. */
  public Mailbox mailbox(String agentId) {
    Mailbox box = mailboxes.get(agentId);
    if (box == null) {
      box = new Mailbox(fleet, agentId);
      mailboxes.put(agentId, box);
    }
    return box;
  }

  /** False if the agent certainly has no messages, obligations or capabilities. */
  public boolean hasMailbox(String agentId) {
    return mailboxes.containsKey(agentId)
        || (!fleet.conversations().isEmpty() && fleet.agents().contains(agentId));
  }

  /** The agent is known no more; the conversations that it took part in still are. */
  public void forget(String agentId) {
    Mailbox box = mailboxes.get(agentId);
    if (box != null) {
      providers.provide(box, Agent.getDefaultInstance());
      mailboxes.remove(agentId);
    }
  }

  Map<String, Mailbox> mailboxes() {
    return mailboxes;
  }

  /** How messages to the capability of this name find an agent. */
  public RouteRule ruleOf(String name) {
    return RouteRule.of(Optional.ofNullable(fleet.routes().get(name)));
  }

  public Providers providers() {
    return providers;
  }
}
