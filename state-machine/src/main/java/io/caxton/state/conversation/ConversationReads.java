package io.caxton.state.conversation;

import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.label.Labels;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.ListConversationsRequest;
import io.caxton.v1.ListDeadMessagesRequest;
import io.caxton.v1.ListObligationsResponse;
import io.caxton.v1.Obligation;
import io.caxton.v1.RecoveryPlan;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads conversations, obligations and failed messages lazily, through their indexes. */
public final class ConversationReads {
  /** The length of each list in a response about obligations. */
  private static final int LISTED_MAX = 1_000;

  private ConversationReads() {}

  /** The matching conversations, sorted by id; page and read options are not looked at. */
  public static Stream<Conversation> list(State state, ListConversationsRequest request) {
    Supplier<Conversation> merged =
        new MergedById(
            inState(state, request, ConversationState.CONVERSATION_STATE_OPEN),
            inState(state, request, ConversationState.CONVERSATION_STATE_CLOSED));
    return Stream.iterate(merged.get(), Objects::nonNull, previous -> merged.get())
        .filter(row -> Labels.match(row.getLabelsList(), request.getLabelsList()));
  }

  private static Iterator<Conversation> inState(
      State state, ListConversationsRequest request, ConversationState wanted) {
    if (request.getStatesCount() > 0 && !request.getStatesList().contains(wanted)) {
      return Collections.emptyIterator();
    }
    boolean open = wanted == ConversationState.CONVERSATION_STATE_OPEN;
    return state
        .conversations(request.getFleet())
        .scan(ConversationKeys.listed(request.getAgentId(), open))
        .iterator();
  }

  /** Merges sorted scans, and returns null after their last row. */
  private static final class MergedById implements Supplier<Conversation> {
    private final TreeMap<Conversation, Iterator<Conversation>> heads =
        new TreeMap<>(Comparator.comparing(Conversation::getId));

    MergedById(Iterator<Conversation> open, Iterator<Conversation> closed) {
      advance(open);
      advance(closed);
    }

    private void advance(Iterator<Conversation> scan) {
      if (scan.hasNext()) {
        heads.put(scan.next(), scan);
      }
    }

    @Override
    public Conversation get() {
      if (heads.isEmpty()) {
        return null;
      }
      Conversation first = heads.firstKey();
      advance(heads.remove(first));
      return first;
    }
  }

  /** What one agent owes, is owed and has failed to handle, the oldest first. */
  public static ListObligationsResponse.Builder obligations(
      State state, String fleet, String agentId) {
    TableView<Obligation> table = state.obligations(fleet);
    byte[] owes = ObligationKeys.prefix(ObligationKeys.OWES, agentId);
    byte[] owed = ObligationKeys.prefix(ObligationKeys.OWED, agentId);
    return ListObligationsResponse.newBuilder()
        .addAllOwes(table.scan(owes).limit(LISTED_MAX).toList())
        .setOwesTotal((int) table.count(owes))
        .addAllOwed(table.scan(owed).limit(LISTED_MAX).toList())
        .setOwedTotal((int) table.count(owed))
        .addAllFailed(failed(state, fleet, agentId).limit(LISTED_MAX).toList())
        .setFailedTotal(
            (int) state.inbox(fleet).count(InboxKeys.prefix(InboxKeys.FAILED, agentId)));
  }

  /** What the agent could not handle so far, the oldest first; dead ones included. */
  public static Stream<InboxMessage> failed(State state, String fleet, String agentId) {
    return state.inbox(fleet).scan(InboxKeys.prefix(InboxKeys.FAILED, agentId));
  }

  /** The matching dead letters, the oldest first; page and read options are not looked at. */
  public static Stream<InboxMessage> dead(State state, ListDeadMessagesRequest request) {
    String agentId = request.getAgentId();
    byte[] prefix =
        request.getConversationId().isEmpty()
            ? InboxKeys.prefix(InboxKeys.DEAD, agentId)
            : InboxKeys.prefix(InboxKeys.DEAD_IN_CONVERSATION, request.getConversationId());
    return state
        .inbox(request.getFleet())
        .scan(prefix)
        .filter(row -> agentId.isEmpty() || row.getToAgent().equals(agentId));
  }

  /** What a recovery plan says of conversations. */
  public static void addTo(RecoveryPlan.Builder plan, State state, String fleet, String agentId) {
    MailPlan.addTo(
        plan, state.conversations(fleet), state.inbox(fleet), state.obligations(fleet), agentId);
  }
}
