package io.caxton.state.session;

import io.caxton.state.replica.Replica;
import io.caxton.v1.CloseSessionRequest;
import io.caxton.v1.CloseSessionResponse;
import io.caxton.v1.Reply;

/** Forgets a session and its outcomes. */
final class CloseSession {
  private final Replica replica;
  private final Sessions sessions;

  CloseSession(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  Reply apply(CloseSessionRequest request) {
    SessionState session = sessions.acquireForUpkeep(request.getSessionId());
    if (session != null) {
      sessions.close(session);
    }
    return Reply.newBuilder()
        .setCloseSession(CloseSessionResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }
}
