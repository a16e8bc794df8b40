package io.caxton.state.session;

import io.caxton.state.limit.FeatureLevel;
import io.caxton.state.replica.Replica;
import io.caxton.state.result.Refusals;
import io.caxton.v1.OpenSessionRequest;
import io.caxton.v1.OpenSessionResponse;
import io.caxton.v1.Reply;
import io.caxton.v1.Session;

/** Opens a session; takes the place of expired ones only. */
final class OpenSession {
  static final int TIMEOUT_MILLIS = 600_000;

  private final Replica replica;
  private final Sessions sessions;

  OpenSession(Replica replica, Sessions sessions) {
    this.replica = replica;
    this.sessions = sessions;
  }

  Reply apply(OpenSessionRequest request) {
    long tick = replica.progress().tick();
    int sessionsMax = replica.limits().sessionsMax();
    // One client that leaks sessions must not lock out the other teams and the operators.
    if (replica.progress().accessEnabled()
        && sessions.ownedBy(replica.progress().caller()) >= sessionsMax / 2) {
      return Refusals.reply(Refusals.limit("sessions of an identity", sessionsMax / 2));
    }
    while (sessions.counted(replica.progress().featureLevel()) >= sessionsMax) {
      if (!sessions.expireFirst(tick)) {
        return Refusals.reply(Refusals.limit("sessions", sessionsMax));
      }
    }
    int timeoutMillis =
        request.getTimeoutMillis() == 0 ? TIMEOUT_MILLIS : request.getTimeoutMillis();
    long id = replica.progress().nextSessionId();
    sessions.open(
        Session.newBuilder()
            .setId(id)
            .setOwner(replica.progress().caller())
            .setClientName(request.getClientName())
            .setTimeoutMillis(timeoutMillis)
            .setFirstOpen(1)
            .build(),
        tick);
    if (request.hasIdempotency() && replica.progress().featureLevel() >= FeatureLevel.TIMING) {
      sessions.setIdempotency(sessions.get(id), request.getIdempotency());
    }
    return Reply.newBuilder()
        .setOpenSession(
            OpenSessionResponse.newBuilder()
                .setApplied(replica.applied())
                .setSessionId(id)
                .setTimeoutMillis(timeoutMillis))
        .build();
  }
}
