package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.route.Ask;
import io.caxton.state.route.Capabilities;
import io.caxton.state.route.RouteDecider;
import io.caxton.state.route.RouteRule;
import io.caxton.v1.Agent;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.RouteCandidate.Verdict;
import java.util.HashMap;
import java.util.Map;

/** Who takes messages to a capability, and the messages that wait for somebody who does. */
public final class Providers {
  private static final RouteDecider.Choice NOBODY = new RouteDecider.Choice("", false, false);

  // By the capability's name.
  private final Map<String, ProviderPool> running = new HashMap<>();
  private final Map<String, Map<Ask, Backlog>> unrouted = new HashMap<>();

  private final Fleet fleet;

  /** The unrouted messages that ask for the same capability and labels. */
  private static final class Backlog {
    final byte[] prefix;
    int messages;

    Backlog(InboxMessage example) {
      prefix = InboxKeys.unrouted(example).build();
    }
  }

  Providers(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Who gets a message that asks so; {@code preferred} is the conversation's agent, or empty. */
  public RouteDecider.Choice choose(
      Ask ask, RouteRule rule, String preferred, int inboxMessagesMax) {
    ProviderPool pool = running.get(ask.name());
    return pool == null ? NOBODY : pool.choose(ask, rule, preferred, inboxMessagesMax);
  }

  /** Whether an agent that runs has it: {@code name} or {@code name:version}. */
  public boolean provide(String capability) {
    ProviderPool pool = running.get(Ask.nameOf(capability));
    return pool != null && pool.provides(capability);
  }

  /** What the agent is and can from here on. */
  void provide(Mailbox box, Agent agent) {
    leave(box);
    box.agent = agent;
    box.provided = Capabilities.provided(agent);
    enter(box);
  }

  /**
   * Also for reservations: a commit that is decided takes the places of its messages at once. The
   * name is that of the capability by which the message was routed, or empty.
   */
  public void changeLoad(Mailbox box, String name, int by) {
    leave(box);
    box.changeLoad(name, by);
    enter(box);
  }

  private void leave(Mailbox box) {
    for (String name : box.provided) {
      ProviderPool pool = running.get(name);
      pool.remove(box);
      if (pool.isEmpty()) {
        running.remove(name);
      }
    }
  }

  private void enter(Mailbox box) {
    for (String name : box.provided) {
      running.computeIfAbsent(name, unseen -> new ProviderPool()).add(box);
    }
  }

  /** How many messages wait for a provider of it, whatever else they ask for. */
  public int unrouted(String name) {
    return backlogs(name).values().stream().mapToInt(backlog -> backlog.messages).sum();
  }

  /** Read from the index when a capability is first used. */
  private Map<Ask, Backlog> backlogs(String name) {
    if (!unrouted.containsKey(name)) {
      fleet.inbox().scan(InboxKeys.prefix(InboxKeys.UNROUTED, name)).forEach(row -> count(row, 1));
    }
    return unrouted.getOrDefault(name, Map.of());
  }

  /** Must be called before the table changes. */
  void changeUnrouted(InboxMessage row, int by) {
    backlogs(Ask.nameOf(row.getToCapability()));
    count(row, by);
  }

  private void count(InboxMessage row, int by) {
    Ask ask = Ask.of(row.getToCapability(), row.getToLabelsList());
    Map<Ask, Backlog> byAsk = unrouted.computeIfAbsent(ask.name(), name -> new HashMap<>());
    Backlog backlog = byAsk.computeIfAbsent(ask, same -> new Backlog(row));
    backlog.messages += by;
    if (backlog.messages == 0) {
      byAsk.remove(ask);
    }
    if (byAsk.isEmpty()) {
      unrouted.remove(ask.name());
    }
  }

  /** The oldest message that waits for what the agent can take now; null if none. */
  MessageEntry firstUnrouted(Mailbox box, int inboxMessagesMax) {
    InboxMessage first = null;
    for (String name : box.provided) {
      Map<Ask, Backlog> byAsk = backlogs(name);
      if (byAsk.isEmpty()) {
        continue;
      }
      RouteRule rule = FleetMail.of(box.fleet()).ruleOf(name);
      // In no order, but every message has another one: the least of them is always the same.
      for (Map.Entry<Ask, Backlog> waiting : byAsk.entrySet()) {
        if (rule.judge(box.candidate(name), waiting.getKey(), inboxMessagesMax)
            == Verdict.VERDICT_ELIGIBLE) {
          InboxMessage oldest = fleet.inbox().first(waiting.getValue().prefix);
          first = first == null || oldest.getOrder() < first.getOrder() ? oldest : first;
        }
      }
    }
    return first == null ? null : new MessageEntry(fleet, first);
  }
}
