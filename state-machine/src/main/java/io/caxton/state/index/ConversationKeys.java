package io.caxton.state.index;

import io.caxton.state.table.IndexKey;
import io.caxton.state.table.TableView;
import io.caxton.v1.Conversation;
import io.caxton.v1.ConversationState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The secondary indexes of the conversation table. */
public final class ConversationKeys {
  /** When an open conversation closes, or a closed one is deleted; tie: its stream. */
  public static final char TIMER = 't';

  /** Participant (also once with none), open or closed, id. */
  private static final char LISTED = 'p';

  private static final long RETENTION_MILLIS = 3_600_000;

  private ConversationKeys() {}

  public static List<byte[]> of(Conversation row) {
    return of(row, false);
  }

  /**
   * @param held whether it is closed but still has unacknowledged or dead-lettered messages
   */
  public static List<byte[]> of(Conversation row, boolean held) {
    List<byte[]> keys = new ArrayList<>(row.getParticipantsCount() + 3);
    keys.add(listed("", isOpen(row), row.getId()));
    for (String agentId : row.getParticipantsList()) {
      keys.add(listed(agentId, isOpen(row), row.getId()));
    }
    long count = row.getLastSeq() - row.getFirstSeq() + 1;
    if (count > 0) {
      keys.add(StreamKeys.of(row.getStreamId(), row.getFirstSeq(), count, bodyBytes(row, count)));
    }
    if (!held && dueTick(row) != Long.MAX_VALUE) {
      keys.add(IndexKey.timer(TIMER, dueTick(row), row.getStreamId()));
    }
    return keys;
  }

  public static boolean isOpen(Conversation row) {
    return row.getState() == ConversationState.CONVERSATION_STATE_OPEN;
  }

  /** The size of this many of its messages, if all had the average size. */
  public static long bodyBytes(Conversation row, long count) {
    return row.getAppendedBytes() / Math.max(1, row.getLastSeq()) * count;
  }

  public static long dueTick(Conversation row) {
    if (isOpen(row)) {
      return row.getIdleTimeoutMillis() == 0
          ? Long.MAX_VALUE
          : row.getLastMessageTick() + row.getIdleTimeoutMillis();
    }
    return row.getClosedTick()
        + (row.getRetentionMillis() == 0 ? RETENTION_MILLIS : row.getRetentionMillis());
  }

  /** The prefix of an agent's open or closed conversations, or of everyone's for the empty id. */
  public static byte[] listed(String agentId, boolean open) {
    return listed(agentId, open, "");
  }

  public static byte[] listed(String agentId, boolean open, String id) {
    IndexKey key = IndexKey.of(LISTED).text(agentId).partition().small(open ? 0 : 1);
    for (byte part : id.getBytes(StandardCharsets.UTF_8)) {
      key.small(part);
    }
    return key.build();
  }

  /** The ids of an agent's open conversations in ascending order. Reads no row. */
  public static Stream<String> openIds(TableView<Conversation> table, String agentId) {
    byte[] prefix = listed(agentId, true);
    return table
        .keys(prefix, prefix, IndexKey.after(prefix), false)
        .map(
            key ->
                new String(key, prefix.length, key.length - prefix.length, StandardCharsets.UTF_8));
  }
}
