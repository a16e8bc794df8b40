package io.caxton.server.grpc;

import io.caxton.server.access.Principal;
import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.grpc.call.Reads;
import io.caxton.server.grpc.call.UnaryReplies;
import io.caxton.server.read.AnswerBudget;
import io.caxton.state.Commands;
import io.caxton.state.audit.AuditReads;
import io.caxton.state.fleet.FleetTable;
import io.caxton.state.fleet.Fleets;
import io.caxton.state.view.State;
import io.caxton.v1.AccessGrpc;
import io.caxton.v1.GetAccessRequest;
import io.caxton.v1.GetAccessResponse;
import io.caxton.v1.GetCallerRequest;
import io.caxton.v1.GetCallerResponse;
import io.caxton.v1.Identity;
import io.caxton.v1.ListAuditEntriesRequest;
import io.caxton.v1.ListAuditEntriesResponse;
import io.caxton.v1.ListIdentitiesRequest;
import io.caxton.v1.ListTokensRequest;
import io.caxton.v1.ReadOptions;
import io.caxton.v1.StoredToken;
import io.caxton.v1.Token;
import io.grpc.stub.StreamObserver;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Serves the reads of access control and the audit log. {@link CommandCalls} serves the writes. */
final class AccessService extends AccessGrpc.AccessImplBase {
  private static final int FLEETS_MAX = 1_000;
  private static final ReadOptions LOCAL =
      ReadOptions.newBuilder().setConsistency(ReadOptions.Consistency.STALE).build();

  private final Reads reads;

  AccessService(Reads reads, ReadCalls calls) {
    this.reads = reads;
    calls.lookUp(AccessGrpc.getGetAccessMethod(), AccessService::getAccess);
    calls.list(AccessGrpc.getListIdentitiesMethod(), AccessService::listIdentities);
    calls.list(AccessGrpc.getListTokensMethod(), AccessService::listTokens);
    calls.scan(AccessGrpc.getListAuditEntriesMethod(), AccessService::listAuditEntries);
  }

  @Override
  public void getCaller(GetCallerRequest request, StreamObserver<GetCallerResponse> call) {
    Principal caller = Principal.current();
    UnaryReplies.send(
        call,
        reads
            .state(LOCAL)
            .thenApply(
                state -> state.fleets().stream().filter(caller::maySee).limit(FLEETS_MAX).toList())
            .thenApply(fleets -> caller.describe().toBuilder().addAllFleets(fleets).build()));
  }

  private static GetAccessResponse.Builder getAccess(State state, GetAccessRequest request) {
    return GetAccessResponse.newBuilder()
        .setEnabled(state.header().getAccessEnabled())
        .setIdentities(identities(state).size())
        .setTokens(tokens(state).size());
  }

  private static List<Identity> listIdentities(State state, ListIdentitiesRequest request) {
    return identities(state).stream()
        .filter(identity -> matches(request.getName(), identity.getName()))
        .sorted(Comparator.comparing(Identity::getName))
        .toList();
  }

  private static List<Token> listTokens(State state, ListTokensRequest request) {
    return tokens(state).stream()
        .map(StoredToken::getToken)
        .filter(token -> matches(request.getIdentity(), token.getIdentity()))
        .sorted(
            Comparator.comparing(Token::getIdentity)
                .thenComparingLong(Token::getCreatedWallMillis)
                .thenComparing(Token::getId))
        .toList();
  }

  private static ListAuditEntriesResponse.Builder listAuditEntries(
      State state, ListAuditEntriesRequest request) {
    RefusedException.throwIf(AuditReads.checkAction(request.getAction(), Commands.kinds()));
    return AuditReads.list(state, request, new AnswerBudget()::takes);
  }

  private static boolean matches(String filter, String name) {
    return filter.isEmpty() || filter.equals(name);
  }

  private static Collection<Identity> identities(State state) {
    return state.fleet(Fleets.CLUSTER).rows(FleetTable.IDENTITIES).values();
  }

  private static Collection<StoredToken> tokens(State state) {
    return state.fleet(Fleets.CLUSTER).rows(FleetTable.TOKENS).values();
  }
}
