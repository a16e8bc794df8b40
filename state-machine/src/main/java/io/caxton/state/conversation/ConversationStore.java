package io.caxton.state.conversation;

import io.caxton.state.fleet.Fleet;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.hash.Hash64;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.replica.Replica;
import io.caxton.state.replica.StoredTimers;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationProvider;
import io.caxton.v1.ConversationState;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The one way to change conversations: keeps table, indexes, contents and feed together. */
public final class ConversationStore {
  /** Agents that a conversation prefers; the one that was set longest ago is forgotten first. */
  private static final int PROVIDERS_MAX = 64;

  /** Below feature level 12, a dead letter is deleted after this many times the usual history. */
  private static final int DEAD_HISTORIES_MAX = 10;

  /** What the index key of a participant costs, in addition to the conversation's id. */
  private static final long INDEX_KEY_BYTES = 128;

  private final Replica replica;
  private final DeadMessages deadMessages;

  private final StoredTimers<Conversation> timers;
  private final InboxRows inboxRows;

  public ConversationStore(Replica replica) {
    this.replica = replica;
    timers =
        new StoredTimers<>(
            replica.deadlines().work(), FleetTable.CONVERSATIONS, ConversationKeys.TIMER);
    inboxRows = new InboxRows(replica);
    deadMessages = new DeadMessages(replica, this);
  }

  public DeadMessages deadMessages() {
    return deadMessages;
  }

  InboxRows inboxRows() {
    return inboxRows;
  }

  StoredTimers<Conversation> timers() {
    return timers;
  }

  /** Begins one; its id is free. */
  ConversationEntry open(Fleet fleet, Conversation row) {
    ConversationEntry entry = new ConversationEntry(fleet, row.getId());
    write(entry, row);
    replica.feed().add(fleet.name(), row);
    return entry;
  }

  /**
   * Base and delta files store no index keys, so their closed conversations all load with a timer.
   */
  void rebuild(Fleet fleet) {
    inboxRows.rebuild(fleet);
    fleet
        .conversations()
        .freeze()
        .resident()
        .scan(ConversationKeys.listed("", false))
        .map(row -> new ConversationEntry(fleet, row.getId()))
        .filter(ConversationEntry::hasMessages)
        .forEach(entry -> write(entry, entry.row()));
    timers.refresh(fleet);
  }

  /** A closed conversation is not deleted while it has a row in the inbox table. */
  void addMessage(ConversationEntry entry, InboxMessage row) {
    inboxRows.write(entry.fleet(), null, row);
    if (!entry.isOpen()) {
      write(entry, entry.row());
    }
  }

  void removeMessage(ConversationEntry entry, InboxMessage row) {
    inboxRows.write(entry.fleet(), row, null);
    if (!entry.isOpen() && !entry.hasMessages()) {
      write(entry, entry.row());
    }
  }

  /**
   * Gives the message its place at the conversation's end and keeps its content. The messages that
   * are in an inbox still keep theirs, however old.
   */
  public Message append(ConversationEntry entry, Message.Builder message) {
    Conversation before = entry.row();
    long seq = before.getLastSeq() + 1;
    Message stored =
        message
            .setConversationId(before.getId())
            .setSeq(seq)
            .setPosition(replica.progress().position())
            .setWallMillis(replica.progress().wallMillis())
            .build();
    byte[] bytes = stored.toByteArray();
    replica.bodies().appendIndexed(before.getStreamId(), seq, bytes);
    long historyMax = replica.limits().conversations().historyMessagesMax();
    long kept = seq - historyMax + 1;
    if (kept > before.getFirstSeq()) {
      long dead =
          replica.progress().keepsFailedWork()
              ? entry.firstDead()
              : Math.max(entry.firstDead(), seq - DEAD_HISTORIES_MAX * historyMax + 1);
      kept = Math.min(kept, Math.min(entry.firstUnacked(), dead));
    }
    long first = Math.max(before.getFirstSeq(), kept);
    if (first != before.getFirstSeq()) {
      releaseBodies(before, first);
      deadMessages.dropBefore(entry, first);
    }
    Conversation.Builder after =
        before.toBuilder()
            .setLastSeq(seq)
            .setFirstSeq(first)
            .setLastMessageTick(replica.progress().tick())
            .setAppendedBytes(before.getAppendedBytes() + bytes.length)
            .setChainHash(Hash64.of(bytes, 0, bytes.length, before.getChainHash()));
    addParticipant(after, stored.getFromAgent());
    addParticipant(after, stored.getToAgent());
    put(entry, after);
    return stored;
  }

  /** The agent takes part from here on, unless there are too many. */
  void join(ConversationEntry entry, String agentId) {
    Conversation.Builder after = entry.row().toBuilder();
    if (addParticipant(after, agentId)) {
      put(entry, after);
    }
  }

  private boolean addParticipant(Conversation.Builder after, String agentId) {
    List<String> known = after.getParticipantsList();
    int place = agentId.isEmpty() ? 0 : Collections.binarySearch(known, agentId);
    if (place >= 0 || known.size() >= replica.limits().conversations().participantsMax()) {
      return false;
    }
    List<String> participants = new ArrayList<>(known);
    participants.add(-place - 1, agentId);
    after.clearParticipants().addAllParticipants(participants);

    return true;
  }

  /** Its messages to the capability go to this agent while they can. */
  void setProvider(ConversationEntry entry, String name, String agentId) {
    if (entry.providerOf(name).equals(agentId)) {
      return;
    }
    List<ConversationProvider> providers = new ArrayList<>(entry.row().getProvidersList());
    providers.removeIf(provider -> provider.getCapability().equals(name));
    if (providers.size() == PROVIDERS_MAX) {
      providers.removeFirst();
    }
    providers.add(
        ConversationProvider.newBuilder().setCapability(name).setAgentId(agentId).build());
    put(entry, entry.row().toBuilder().clearProviders().addAllProviders(providers));
  }

  /** One more ended by its time to live. */
  void countExpired(ConversationEntry entry) {
    put(entry, entry.row().toBuilder().setExpiredTotal(entry.row().getExpiredTotal() + 1));
  }

  /** No further messages. Its obligations must have ended. */
  void close(ConversationEntry entry) {
    if (entry.hasObligations(1)) {
      throw new IllegalStateException("an obligation is open in " + entry.id());
    }

    put(
        entry,
        entry.row().toBuilder()
            .setState(ConversationState.CONVERSATION_STATE_CLOSED)
            .setClosedTick(replica.progress().tick()));
  }

  /** A closed one of which nothing waits. */
  void forget(ConversationEntry entry) {
    Conversation row = entry.row();
    replica.fleets().touch(entry.fleet());
    deadMessages.dropBefore(entry, Long.MAX_VALUE);
    FleetMail.of(entry.fleet()).remove(entry.id());
    timers.refresh(entry.fleet());
    releaseBodies(row, row.getLastSeq() + 1);
    replica.feed().addRemoved(entry.fleet().name(), row);
  }

  /** Deletes the history up to this message, as far as no earlier one is still needed. */
  void eraseThrough(ConversationEntry entry, long seq, List<Long> erasures) {
    Conversation row = entry.row();
    long erased = Math.max(seq, row.getErasedSeq());
    long first = Math.min(erased + 1, Math.min(entry.firstUnacked(), entry.firstDead()));
    if (first > row.getFirstSeq()) {
      releaseBodies(row, first);
    }
    put(
        entry,
        row.toBuilder()
            .setErasedSeq(erased)
            .clearErasures()
            .addAllErasures(first > erased ? List.of() : erasures)
            .setFirstSeq(Math.max(first, row.getFirstSeq())));
  }

  private void releaseBodies(Conversation row, long firstSeq) {
    long count = firstSeq - row.getFirstSeq();
    replica
        .bodies()
        .release(row.getStreamId(), firstSeq, count, ConversationKeys.bodyBytes(row, count));
  }

  private void put(ConversationEntry entry, Conversation.Builder builder) {
    Conversation after = builder.setRevision(replica.progress().position()).build();
    write(entry, after);
    replica.work().count(after.getSerializedSize());
    replica.work().add(after.getParticipantsCount() * (INDEX_KEY_BYTES + after.getId().length()));
    replica.feed().add(entry.fleet().name(), after);
  }

  private void write(ConversationEntry entry, Conversation row) {
    replica.fleets().touch(entry.fleet());
    FleetMail.of(entry.fleet()).put(row, !ConversationKeys.isOpen(row) && entry.hasMessages());
    if (ConversationKeys.dueTick(row) != Long.MAX_VALUE) {
      timers.refresh(entry.fleet());
    }
  }
}
