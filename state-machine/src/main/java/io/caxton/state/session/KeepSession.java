package io.caxton.state.session;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.KeepSessionRequest;
import io.caxton.v1.KeepSessionResponse;
import io.caxton.v1.Reply;

/** Keeps an idle session alive. */
final class KeepSession {
  private final Replica replica;
  private final Sessions sessions;

  KeepSession(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  Reply apply(KeepSessionRequest request) {
    SessionState session = sessions.acquireForUpkeep(request.getSessionId());
    if (session == null) {
      return Refusals.reply(DedupGate.sessionExpired(request.getSessionId()));
    }
    sessions.use(session, replica.progress().tick());
    if (request.hasIdempotency() && replica.progress().featureLevel() >= FeatureLevel.TIMING) {
      sessions.setIdempotency(session, request.getIdempotency());
    }
    return Reply.newBuilder()
        .setKeepSession(KeepSessionResponse.newBuilder().setApplied(replica.applied()))
        .build();
  }
}
