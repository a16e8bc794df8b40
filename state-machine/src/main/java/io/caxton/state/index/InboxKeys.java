package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.v1.InboxMessage;
import java.util.ArrayList;
import java.util.List;

/** The secondary indexes of the inbox table. */
public final class InboxKeys {
  /** Waiting and delivered messages: agent, order. */
  public static final char UNACKED = 'a';

  /** Messages that lead their lane and are not delayed: agent, order. */
  public static final char READY = 'r';

  /** Delivered messages: agent, order. */
  public static final char DELIVERED = 'g';

  /** Messages that were routed by capability: agent, capability name, order. */
  public static final char ROUTED = 'k';

  /** Messages that wait for a provider: capability name, capability, labels, order. */
  public static final char UNROUTED = 'u';

  /** Messages that have failed, including dead letters: agent, order. */
  public static final char FAILED = 'f';

  /** Dead letters: agent (also once with none), order. */
  public static final char DEAD = 'd';

  /** Unacknowledged messages: conversation, sequence. */
  public static final char IN_CONVERSATION = 'c';

  /** Dead letters: conversation, order (which rises with the sequence). */
  public static final char DEAD_IN_CONVERSATION = 'x';

  /** The end of a delay, a time to live or a dead letter's retention; tie: order. */
  public static final char TIMER = 't';

  /** Waiting messages that are delivered in sequence: conversation, agent, sequence. */
  private static final char LANE = 'l';

  private static final long DEAD_RETENTION_MILLIS = 604_800_000;

  private InboxKeys() {}

  public static List<byte[]> of(InboxMessage row) {
    return of(row, false);
  }

  /**
   * @param leadsLane whether no earlier message of its conversation waits for the same agent
   */
  public static List<byte[]> of(InboxMessage row, boolean leadsLane) {
    List<byte[]> keys = new ArrayList<>(6);
    if (dueTick(row) != Long.MAX_VALUE) {
      keys.add(IndexKey.timer(TIMER, dueTick(row), row.getOrder()));
    }
    if (row.getFailures() > 0) {
      keys.add(ofAgent(FAILED, row));
    }
    if (row.getDeadTick() != 0) {
      keys.add(ofAgent(DEAD, row));
      keys.add(key(DEAD, "", row.getOrder()));
      keys.add(key(DEAD_IN_CONVERSATION, row.getConversationId(), row.getOrder()));
      return keys;
    }
    keys.add(key(IN_CONVERSATION, row.getConversationId(), row.getSeq()));
    if (row.getToAgent().isEmpty()) {
      keys.add(unrouted(row).number(row.getOrder()).build());
      return keys;
    }
    keys.add(ofAgent(UNACKED, row));
    if (!row.getToCapability().isEmpty()) {
      keys.add(routed(row.getToAgent(), capabilityName(row)).number(row.getOrder()).build());
    }
    if (isInLane(row)) {
      keys.add(lane(row).number(row.getSeq()).build());
    }
    if (row.getDeliveredEpoch() != 0) {
      keys.add(ofAgent(DELIVERED, row));
    } else if ((leadsLane || row.getAlone()) && row.getNotBeforeTick() == 0) {
      keys.add(ofAgent(READY, row));
    }
    return keys;
  }

  public static long dueTick(InboxMessage row) {
    if (row.getDeadTick() != 0) {
      return row.getDeadTick() + DEAD_RETENTION_MILLIS;
    }
    if (row.getDeliveredEpoch() != 0) {
      return Long.MAX_VALUE;
    }
    long expires = row.getExpiresTick() == 0 ? Long.MAX_VALUE : row.getExpiresTick();
    long delayed = row.getNotBeforeTick() == 0 ? Long.MAX_VALUE : row.getNotBeforeTick();
    return Math.min(expires, delayed);
  }

  public static boolean isInLane(InboxMessage row) {
    return row.getDeadTick() == 0
        && row.getDeliveredEpoch() == 0
        && !row.getAlone()
        && !row.getToAgent().isEmpty();
  }

  public static IndexKey lane(InboxMessage row) {
    return IndexKey.of(LANE).text(row.getConversationId()).text(row.getToAgent()).partition();
  }

  public static IndexKey routed(String agentId, String capabilityName) {
    return in(ROUTED, agentId).text(capabilityName);
  }

  /** The prefix of the unrouted messages that ask for the same capability and labels. */
  public static IndexKey unrouted(InboxMessage row) {
    IndexKey key =
        in(UNROUTED, capabilityName(row))
            .text(row.getToCapability())
            .number(row.getToLabelsCount());
    row.getToLabelsList().forEach(label -> key.text(label.getKey()).text(label.getValue()));
    return key;
  }

  /** The keys of an index that start with this agent, conversation or capability name. */
  public static byte[] prefix(char tag, String name) {
    return in(tag, name).build();
  }

  public static byte[] key(char tag, String name, long number) {
    return in(tag, name).number(number).build();
  }

  private static byte[] ofAgent(char tag, InboxMessage row) {
    return key(tag, row.getToAgent(), row.getOrder());
  }

  private static IndexKey in(char tag, String name) {
    return IndexKey.of(tag).text(name).partition();
  }

  private static String capabilityName(InboxMessage row) {
    return row.getToCapability().split(":", 2)[0];
  }
}
