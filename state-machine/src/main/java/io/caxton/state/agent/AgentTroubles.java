package io.caxton.state.agent;

import io.caxton.state.index.InboxKeys;
import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.text.Envelope;
import io.caxton.v1.Agent;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.Predecessor;
import java.util.List;
import java.util.Locale;

/**
 * Says what is wrong with how an agent is used: a second program with its id, messages it fails at.
 */
public final class AgentTroubles {
  private static final int FAILURE_CHARACTERS_SHOWN = 200;

  private AgentTroubles() {}

  public static void addTo(List<String> remarks, State state, String fleet, Agent agent) {
    predecessor(remarks, agent.getPredecessor());
    messages(remarks, state.inbox(fleet), agent.getId());
  }

  private static void predecessor(List<String> remarks, Predecessor before) {
    if (before.getOverlapsInRow() > 1) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "Several processes are using this agent id: each of the last %d registrations"
                  + " replaced an instance that was still running, most recently \"%s\". Give each"
                  + " process its own agent id.",
              before.getOverlapsInRow(),
              before.getInstance()));
    } else if (before.getOverlapped()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "The agent replaced instance \"%s\", which was still running with the same agent id.",
              before.getInstance()));
    }
  }

  private static void messages(
      List<String> remarks, TableView<InboxMessage> inbox, String agentId) {
    byte[] prefix = InboxKeys.prefix(InboxKeys.DEAD, agentId);
    long dead = inbox.count(prefix);
    inbox
        .scan(InboxKeys.prefix(InboxKeys.FAILED, agentId))
        .filter(message -> message.getDeadTick() == 0)
        .findFirst()
        .ifPresent(
            message ->
                remarks.add(
                    String.format(
                        Locale.ROOT,
                        "The agent has failed %d times to handle message %d of conversation \"%s\","
                            + " which blocks its later messages in that conversation. Last error:"
                            + " %s",
                        message.getFailures(),
                        message.getSeq(),
                        message.getConversationId(),
                        shown(message.getFailure()))));
    if (dead > 0) {
      InboxMessage last =
          inbox.scan(prefix, prefix, IndexKey.after(prefix), true).findFirst().orElseThrow();
      remarks.add(
          String.format(
              Locale.ROOT,
              "Messages dead-lettered because the agent failed to handle them: %d. The last is"
                  + " message %d of conversation \"%s\": %s",
              dead,
              last.getSeq(),
              last.getConversationId(),
              shown(last.getFailure())));
    }
  }

  private static String shown(String stored) {
    String failure = Envelope.shown(stored);
    return failure.length() <= FAILURE_CHARACTERS_SHOWN
        ? failure
        : failure.substring(0, FAILURE_CHARACTERS_SHOWN) + "…";
  }
}
