package io.caxton.state.route;

import io.caxton.state.index.InboxKeys;
import io.caxton.state.label.Labels;
import io.caxton.state.limit.ConversationLimits;
import io.caxton.state.table.TableView;
import io.caxton.state.view.State;
import io.caxton.v1.Agent;
import io.caxton.v1.ConversationProvider;
import io.caxton.v1.ErrorReason;
import io.caxton.v1.ExplainRouteRequest;
import io.caxton.v1.ExplainRouteResponse;
import io.caxton.v1.InboxMessage;
import io.caxton.v1.RouteCandidate;
import io.caxton.v1.RouteCandidate.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Where a message to a capability would go. Goes through all agents of the fleet, and has them
 * judged as apply would.
 */
public final class RouteExplanation {
  /** Candidates in an answer. */
  static final int CANDIDATES_MAX = 1_000;

  private final ExplainRouteRequest request;
  private final Ask ask;
  private final RouteRule rule;
  private final String preferred;
  private final int inboxMessagesMax;
  private final TableView<InboxMessage> inbox;

  private RouteExplanation(State state, ExplainRouteRequest request, ConversationLimits limits) {
    this.request = request;
    this.ask = Ask.of(request.getCapability(), Labels.sorted(request.getToLabelsList()));
    this.rule = RouteRule.of(state.route(request.getFleet(), ask.name()));
    this.preferred = preferred(state);
    this.inboxMessagesMax = limits.inboxMessagesMax();
    this.inbox = state.inbox(request.getFleet());
  }

  /** Without info. */
  public static ExplainRouteResponse.Builder of(
      State state, ExplainRouteRequest request, ConversationLimits limits) {
    return new RouteExplanation(state, request, limits).explain(state);
  }

  private String preferred(State state) {
    return state
        .conversation(request.getFleet(), request.getConversationId())
        .flatMap(
            conversation ->
                conversation.getProvidersList().stream()
                    .filter(provider -> provider.getCapability().equals(ask.name()))
                    .map(ConversationProvider::getAgentId)
                    .findFirst())
        .orElse("");
  }

  private ExplainRouteResponse.Builder explain(State state) {
    RouteDecider decider = new RouteDecider(ask, rule, inboxMessagesMax);
    List<RouteCandidate> eligible = new ArrayList<>();
    List<RouteCandidate> refused = new ArrayList<>();
    for (Candidate candidate : candidates(state)) {
      Verdict verdict = decider.offer(candidate);
      boolean could = verdict == Verdict.VERDICT_CHOSEN || verdict == Verdict.VERDICT_ELIGIBLE;
      (could ? eligible : refused).add(describe(candidate, verdict));
    }
    RouteDecider.Choice choice = decider.choice();
    ExplainRouteResponse.Builder response =
        ExplainRouteResponse.newBuilder()
            .setRouting(rule.routing().toBuilder().setStrategy(rule.strategy()))
            .setAgentId(choice.agentId())
            .setMayWait(choice.mayWait())
            .setCandidatesTotal(eligible.size() + refused.size())
            .setWaitingMessages(
                (int) inbox.count(InboxKeys.prefix(InboxKeys.UNROUTED, ask.name())));
    if (choice.isNobody()) {
      response.setRefusal(
          choice.busy() || choice.full() ? ErrorReason.INBOX_FULL : ErrorReason.NO_PROVIDER);
    }
    eligible.addAll(refused);
    return response.addAllCandidates(
        eligible.subList(0, Math.min(CANDIDATES_MAX, eligible.size())));
  }

  private List<Candidate> candidates(State state) {
    List<Candidate> candidates = new ArrayList<>();
    for (Agent agent : state.agents(request.getFleet()).values()) {
      if (Capabilities.has(agent, ask.name())) {
        candidates.add(
            new Candidate(
                agent,
                (int) inbox.count(InboxKeys.prefix(InboxKeys.UNACKED, agent.getId())),
                (int) inbox.count(InboxKeys.routed(agent.getId(), ask.name()).build())));
      }
    }
    Comparator<Candidate> order = rule.order(preferred);
    candidates.sort(order);
    return candidates;
  }

  private RouteCandidate describe(Candidate candidate, Verdict verdict) {
    Agent agent = candidate.agent();
    return RouteCandidate.newBuilder()
        .setAgentId(agent.getId())
        .setVerdict(verdict)
        .setMessages(candidate.messages())
        .setCapabilityMessages(candidate.capabilityMessages())
        .setConcurrency((int) Math.min(Integer.MAX_VALUE, rule.concurrency(agent, ask)))
        .setReason(RouteWords.reason(candidate, verdict, ask, rule, inboxMessagesMax))
        .setUntil(RouteWords.until(verdict))
        .setLeaseUntilTick(agent.getLeaseUntilTick())
        .build();
  }
}
