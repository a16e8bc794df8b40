package io.caxton.state.conversation;

import com.google.protobuf.ByteString;
import io.caxton.state.index.ConversationKeys;
import io.caxton.state.index.InboxKeys;
import io.caxton.state.index.ObligationKeys;
import io.caxton.state.label.Labels;
import io.caxton.state.table.Keyed;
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
  public static Stream<Keyed<Conversation>> list(
      State state, ListConversationsRequest request, ByteString after) {
    Supplier<Keyed<Conversation>> merged =
        new MergedById(
            inState(state, request, ConversationState.CONVERSATION_STATE_OPEN, after),
            inState(state, request, ConversationState.CONVERSATION_STATE_CLOSED, after));
    return Stream.iterate(merged.get(), Objects::nonNull, previous -> merged.get())
        .filter(row -> Labels.match(row.item().getLabelsList(), request.getLabelsList()));
  }

  private static Iterator<Keyed<Conversation>> inState(
      State state, ListConversationsRequest request, ConversationState wanted, ByteString after) {
    if (request.getStatesCount() > 0 && !request.getStatesList().contains(wanted)) {
      return Collections.emptyIterator();
    }
    boolean open = wanted == ConversationState.CONVERSATION_STATE_OPEN;
    return state
        .conversations(request.getFleet())
        .scanAfter(ConversationKeys.listed(request.getAgentId(), open), after)
        .iterator();
  }

  /** Merges sorted scans, and returns null after their last row. */
  private static final class MergedById implements Supplier<Keyed<Conversation>> {
    private final TreeMap<Keyed<Conversation>, Iterator<Keyed<Conversation>>> heads =
        new TreeMap<>(Comparator.comparing(row -> row.item().getId()));

    MergedById(Iterator<Keyed<Conversation>> open, Iterator<Keyed<Conversation>> closed) {
      advance(open);
      advance(closed);
    }

    private void advance(Iterator<Keyed<Conversation>> scan) {
      if (scan.hasNext()) {
        heads.put(scan.next(), scan);
      }
    }

    @Override
    public Keyed<Conversation> get() {
      if (heads.isEmpty()) {
        return null;
      }
      Keyed<Conversation> first = heads.firstKey();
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
  public static Stream<Keyed<InboxMessage>> dead(
      State state, ListDeadMessagesRequest request, ByteString after) {
    String agentId = request.getAgentId();
    byte[] prefix =
        request.getConversationId().isEmpty()
            ? InboxKeys.prefix(InboxKeys.DEAD, agentId)
            : InboxKeys.prefix(InboxKeys.DEAD_IN_CONVERSATION, request.getConversationId());
    return state
        .inbox(request.getFleet())
        .scanAfter(prefix, after)
        .filter(row -> agentId.isEmpty() || row.item().getToAgent().equals(agentId));
  }

  /** What a recovery plan says of conversations. */
  public static void addTo(RecoveryPlan.Builder plan, State state, String fleet, String agentId) {
    MailPlan.addTo(
        plan, state.conversations(fleet), state.inbox(fleet), state.obligations(fleet), agentId);
  }
}
