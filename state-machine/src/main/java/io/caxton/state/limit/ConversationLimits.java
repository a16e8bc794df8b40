package io.caxton.state.limit;

/**
 * How much conversations may hold; as in {@link Limits}, part of the program.
 *
 * @param conversationsMax in a fleet, closed ones that are not forgotten yet included
 * @param participantsMax agents named in one conversation's row, which is written with each message
 * @param inboxMessagesMax unacknowledged messages at which an agent gets no more by capability,
 *     messages that wait for a provider of one capability, and (below feature level 12) dead
 *     letters of one agent. A single command may have to move or delete this many
 * @param openObligationsMax answers that one agent is owed
 * @param conversationObligationsMax answers owed in one conversation: closing it ends all at once
 * @param historyMessagesMax newest messages whose content is kept in one conversation
 * @param directMessagesMax unacknowledged messages at which sends to an agent by id are rejected
 */
public record ConversationLimits(
    int conversationsMax,
    int participantsMax,
    int inboxMessagesMax,
    int openObligationsMax,
    int conversationObligationsMax,
    int historyMessagesMax,
    int directMessagesMax) {

  public static final ConversationLimits BUILT_IN =
      new ConversationLimits(100_000_000, 256, 10_000, 1_000_000, 1_000, 10_000, 1_000_000);

  // These apply below FeatureLevel.TABLES, where all rows are on the heap.
  private static final int HEAP_CONVERSATIONS_MAX = 1_000_000;
  private static final int HEAP_OBLIGATIONS_MAX = 10_000;

  /** With one inbox limit for all messages. */
  public ConversationLimits(
      int conversationsMax,
      int participantsMax,
      int inboxMessagesMax,
      int openObligationsMax,
      int conversationObligationsMax,
      int historyMessagesMax) {
    this(
        conversationsMax,
        participantsMax,
        inboxMessagesMax,
        openObligationsMax,
        conversationObligationsMax,
        historyMessagesMax,
        inboxMessagesMax);
  }

  public int conversationsMaxAt(int featureLevel) {
    return at(featureLevel, conversationsMax, HEAP_CONVERSATIONS_MAX);
  }

  public int openObligationsMaxAt(int featureLevel) {
    return at(featureLevel, openObligationsMax, HEAP_OBLIGATIONS_MAX);
  }

  public int directMessagesMaxAt(int featureLevel) {
    return at(featureLevel, directMessagesMax, inboxMessagesMax);
  }

  private static int at(int featureLevel, int max, int heapMax) {
    return featureLevel >= FeatureLevel.TABLES ? max : Math.min(max, heapMax);
  }
}
