package io.caxton.state.conversation;

import io.caxton.v1.InboxMessage;

/** Names the rows of single messages. */
public final class MailKeys {
  private MailKeys() {}

  static String of(InboxMessage row) {
    return of(row.getConversationId(), row.getSeq());
  }

  /** No id has the character between them. */
  public static String of(String conversationId, long seq) {
    return conversationId + '#' + seq;
  }
}
