package io.caxton.server.grpc;

import io.caxton.server.error.RefusedException;
import io.caxton.server.grpc.call.ReadCalls;
import io.caxton.server.read.AnswerBudget;
import io.caxton.state.limit.Limits;
import io.caxton.state.route.RouteExplanation;
import io.caxton.state.route.RouteReads;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.ExplainRouteRequest;
import io.caxton.v1.ExplainRouteResponse;
import io.caxton.v1.GetRouteRequest;
import io.caxton.v1.GetRouteResponse;
import io.caxton.v1.ResolveRouteRequest;
import io.caxton.v1.ResolveRouteResponse;
import io.caxton.v1.ResolvedTarget;
import io.caxton.v1.RouteCandidate;
import io.caxton.v1.RoutesGrpc;
import java.util.ArrayList;
import java.util.List;

/** The routing table over gRPC. */
final class RoutesService extends RoutesGrpc.RoutesImplBase {
  RoutesService(ReadCalls calls) {
    calls.lookUp(RoutesGrpc.getGetRouteMethod(), RoutesService::getRoute);
    calls.scan(RoutesGrpc.getResolveRouteMethod(), RoutesService::resolveRoute);
    calls.scan(RoutesGrpc.getExplainRouteMethod(), RoutesService::explainRoute);
    calls.list(RoutesGrpc.getListRoutesMethod(), RouteReads::list);
  }

  private static GetRouteResponse.Builder getRoute(State state, GetRouteRequest request) {
    return GetRouteResponse.newBuilder()
        .setRoute(
            state
                .route(request.getFleet(), request.getName())
                .orElseThrow(() -> RefusedException.notFound("route", request.getName())));
  }

  private static ResolveRouteResponse.Builder resolveRoute(
      State state, ResolveRouteRequest request) {
    return ResolveRouteResponse.newBuilder()
        .addAllTargets(
            fitting(
                RouteReads.resolve(state, request.getFleet(), request.getName())
                    .orElseThrow(() -> RefusedException.notFound("route", request.getName()))));
  }

  /** Each target with one agent at least, if it has any; with all if one answer takes them. */
  static List<ResolvedTarget> fitting(List<ResolvedTarget> targets) {
    AnswerBudget budget = new AnswerBudget();
    List<ResolvedTarget> fitting = new ArrayList<>();
    for (ResolvedTarget target : targets) {
      ResolvedTarget.Builder some = target.toBuilder().clearAgents();
      for (Agent agent : target.getAgentsList()) {
        if (budget.takes(agent) || some.getAgentsCount() == 0) {
          some.addAgents(agent);
        }
      }
      fitting.add(some.build());
    }
    return fitting;
  }

  private static ExplainRouteResponse.Builder explainRoute(
      State state, ExplainRouteRequest request) {
    ExplainRouteResponse.Builder answer =
        RouteExplanation.of(state, request, Limits.BUILT_IN.conversations());
    List<RouteCandidate> fitting = AnswerBudget.fitting(answer.getCandidatesList());
    return answer.clearCandidates().addAllCandidates(fitting);
  }
}
