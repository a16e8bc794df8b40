package io.caxton.state.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.caxton.state.body.Liveness;
import io.caxton.state.fleet.Fleet;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.route.Ask;
import io.caxton.state.route.Capabilities;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.v1.Agent;
import io.caxton.v1.Conversation;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Obligation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Whatever must hold between the tables and indexes of conversations. */
public final class MailInvariants {
  private long nextTick = Long.MAX_VALUE;

  private MailInvariants() {}

  public static void check(Replica replica) {
    MailInvariants all = new MailInvariants();
    for (Fleet fleet : replica.fleets().all()) {
      all.conversations(replica, fleet);
      all.messages(replica, fleet);
      all.obligations(fleet);
    }
    assertThat(replica.deadlines().nextWorkTick()).isLessThanOrEqualTo(all.nextTick);
  }

  private <V extends MessageLite> void timers(TableView<V> table, char tag, ToLongFunction<V> due) {
    List<V> expected =
        table.values().stream().filter(row -> due.applyAsLong(row) != Long.MAX_VALUE).toList();
    assertThat(table.scan(IndexKey.of(tag).build()))
        .containsExactlyInAnyOrderElementsOf(expected)
        .isSortedAccordingTo(Comparator.comparingLong(due));
    expected.forEach(row -> nextTick = Math.min(nextTick, due.applyAsLong(row)));
  }

  /** The first waiting message of each lane is ready unless it is delayed. */
  private static void lanes(TableView<InboxMessage> inbox) {
    Set<String> lanes = new HashSet<>();
    List<InboxMessage> ready =
        inbox.values().stream()
            .filter(
                row ->
                    row.getDeadTick() == 0
                        && row.getDeliveredEpoch() == 0
                        && !row.getToAgent().isEmpty())
            .sorted(Comparator.comparingLong(InboxMessage::getSeq))
            .filter(
                row ->
                    row.getAlone() || lanes.add(row.getConversationId() + ' ' + row.getToAgent()))
            .filter(row -> row.getNotBeforeTick() == 0)
            .toList();
    assertThat(inbox.scan(IndexKey.of(InboxKeys.READY).build()))
        .containsExactlyInAnyOrderElementsOf(ready);
  }

  private void conversations(Replica replica, Fleet fleet) {
    FleetMail mail = FleetMail.of(fleet);
    TableView<Conversation> table = fleet.conversations().freeze();
    TableView<InboxMessage> inbox = fleet.inbox().freeze();
    Liveness liveness = replica.bodies().freezeRuns().liveness();
    Set<String> held =
        inbox.values().stream().map(InboxMessage::getConversationId).collect(Collectors.toSet());
    timers(
        table,
        ConversationKeys.TIMER,
        row ->
            !ConversationKeys.isOpen(row) && held.contains(row.getId())
                ? Long.MAX_VALUE
                : ConversationKeys.dueTick(row));
    int max = replica.limits().conversations().historyMessagesMax();
    long messages = 0;
    int obligations = 0;
    for (Conversation row : table.values()) {
      ConversationEntry entry = mail.conversation(row.getId());
      assertThat(entry.row()).isEqualTo(row);
      assertThat(row.getFirstSeq()).isBetween(1L, entry.firstUnacked());
      assertThat(row.getLastSeq() - row.getFirstSeq() + 1)
          .isLessThanOrEqualTo(max + replica.limits().conversations().directMessagesMax() * 16L);
      assertThat(liveness.isLive(row.getStreamId(), row.getFirstSeq()))
          .isEqualTo(row.getLastSeq() > 0);
      assertThat(liveness.isLive(row.getStreamId(), row.getFirstSeq() - 1)).isFalse();
      messages +=
          inbox.count(InboxKeys.prefix(InboxKeys.IN_CONVERSATION, row.getId()))
              + inbox.count(InboxKeys.prefix(InboxKeys.DEAD_IN_CONVERSATION, row.getId()));
      assertThat(entry.firstDead()).isGreaterThanOrEqualTo(row.getFirstSeq());
      obligations += entry.obligations().size();
      for (String agentId : row.getParticipantsList()) {
        assertThat(ConversationKeys.openIds(table, agentId).anyMatch(row.getId()::equals))
            .isEqualTo(entry.isOpen());
      }
      assertThat(entry.isOpen() || !entry.hasObligations(1)).isTrue();
    }
    assertThat(fleet.inbox().size()).isEqualTo(messages);
    assertThat(fleet.obligations().size()).isEqualTo(obligations);
  }

  private void messages(Replica replica, Fleet fleet) {
    Map<String, Integer> loads = new HashMap<>();
    Map<String, Integer> delivered = new HashMap<>();
    Map<String, Integer> byName = new HashMap<>();
    Map<String, Integer> dead = new HashMap<>();
    Map<String, Integer> unrouted = new HashMap<>(Map.of("sum", 0, "mul", 0));
    timers(fleet.inbox().freeze(), InboxKeys.TIMER, InboxKeys::dueTick);
    lanes(fleet.inbox().freeze());
    for (InboxMessage row : fleet.inbox().freeze().values()) {
      ConversationEntry conversation = FleetMail.of(fleet).conversation(row.getConversationId());
      boolean isDead = row.getDeadTick() != 0;
      MessageEntry entry =
          isDead ? conversation.deadMessage(row.getSeq()) : conversation.message(row.getSeq());
      assertThat(entry.row()).isEqualTo(row);

      if (isDead) {
        dead.merge(row.getToAgent(), 1, Integer::sum);
        continue;
      }
      if (entry.isUnrouted()) {
        unrouted.merge(entry.ask().name(), 1, Integer::sum);
        checkThatItMustWait(replica, fleet, row);
        continue;
      }
      loads.merge(row.getToAgent(), 1, Integer::sum);
      Agent agent = fleet.agents().get(row.getToAgent());
      if (entry.isDelivered()) {
        delivered.merge(row.getToAgent(), 1, Integer::sum);
        assertThat(agent.getEpoch()).isEqualTo(row.getDeliveredEpoch());
        assertThat(agent.getLeaseUntilTick()).isPositive();
      }
      if (!row.getToCapability().isEmpty()) {
        Ask ask = entry.ask();
        // Whether it still has what was asked for: not if the rule was changed after the delivery.
        assertThat(agent.getLeaseUntilTick()).as("%s at %s", row, agent).isPositive();
        byName.merge(row.getToAgent() + ' ' + ask.name(), 1, Integer::sum);
      }
    }
    unrouted.forEach(
        (name, count) ->
            assertThat(FleetMail.of(fleet).providers().unrouted(name)).isEqualTo(count));
    for (Mailbox box : FleetMail.of(fleet).mailboxes().values()) {
      assertThat(box.load()).isEqualTo(loads.getOrDefault(box.agentId(), 0));
      for (String name : List.of("sum", "mul")) {
        assertThat(box.loadOf(name)).isEqualTo(byName.getOrDefault(box.agentId() + ' ' + name, 0));
      }
      assertThat(box.deadCount().get()).isEqualTo(dead.getOrDefault(box.agentId(), 0));
      assertThat(box.delivered()).hasSize(delivered.getOrDefault(box.agentId(), 0));
      assertThat(box.messages(InboxKeys.UNACKED, Integer.MAX_VALUE)).hasSize(box.load());
      assertThat(box.waiting()).isEqualTo(box.load() - box.delivered().size());
      Agent agent = fleet.agents().get(box.agentId());
      assertThat(box.provided).isEqualTo(agent == null ? Set.of() : Capabilities.provided(agent));
    }
  }

  private static void checkThatItMustWait(Replica replica, Fleet fleet, InboxMessage row) {
    FleetMail mail = FleetMail.of(fleet);
    Ask ask = mail.conversation(row.getConversationId()).message(row.getSeq()).ask();
    int max = replica.limits().conversations().inboxMessagesMax();
    assertThat(mail.providers().choose(ask, mail.ruleOf(ask.name()), "", max).agentId())
        .as("%s could go there", row)
        .isEmpty();
  }

  private void obligations(Fleet fleet) {
    FleetMail mail = FleetMail.of(fleet);
    Map<String, Integer> owes = new HashMap<>();
    Map<String, Integer> owed = new HashMap<>();
    timers(
        fleet.obligations().freeze(),
        ObligationKeys.TIMER,
        row -> row.getReplyByTick() == 0 ? Long.MAX_VALUE : row.getReplyByTick());
    for (Obligation row : fleet.obligations().freeze().values()) {
      assertThat(mail.conversation(row.getConversationId()).obligation(row.getSeq()))
          .isEqualTo(row);

      owed.merge(row.getCreditor(), 1, Integer::sum);
      owes.merge(row.getDebtor(), 1, Integer::sum);
    }
    for (Mailbox box : mail.mailboxes().values()) {
      assertThat(box.obligations(ObligationKeys.OWES, Integer.MAX_VALUE))
          .hasSize(owes.getOrDefault(box.agentId(), 0));
      assertThat(box.owed()).isEqualTo(owed.getOrDefault(box.agentId(), 0));
    }
  }
}
