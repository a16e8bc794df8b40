package io.caxton.state.route;

import io.caxton.v1.Agent;
import io.caxton.v1.Capability;
import io.caxton.v1.Label;
import io.caxton.v1.RouteCandidate.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Says of a candidate for people why it was judged so, and what would change that. */
final class RouteWords {
  private RouteWords() {}

  static String reason(
      Candidate candidate, Verdict verdict, Ask ask, RouteRule rule, int inboxMessagesMax) {
    Agent agent = candidate.agent();
    return switch (verdict) {
      case VERDICT_CHOSEN -> chosen(rule);
      case VERDICT_ELIGIBLE -> "the strategy prefers another agent";
      case VERDICT_NOT_RUNNING, VERDICT_DRAINING, VERDICT_LEASE_ENDED ->
          "the agent is " + agent.getState().name().substring("AGENT_STATE_".length());
      case VERDICT_WRONG_VERSION ->
          String.format(
              Locale.ROOT,
              "the agent offers %s, but the message requires %s:%s%s",
              versions(agent, ask),
              ask.name(),
              ask.version(),
              rule.routing().getVersionMatchValue() == 2 ? " or later" : "");
      case VERDICT_LABELS -> "the agent lacks the labels " + missing(agent, ask, rule);
      case VERDICT_AT_CONCURRENCY ->
          String.format(
              Locale.ROOT,
              "%d messages to %s are unacknowledged; the agent's concurrency limit is %d",
              candidate.capabilityMessages(),
              ask.name(),
              rule.concurrency(agent, ask));
      case VERDICT_INBOX_FULL ->
          String.format(
              Locale.ROOT,
              "%d messages are unacknowledged; the inbox limit is %d",
              candidate.messages(),
              inboxMessagesMax);
      case VERDICT_UNSPECIFIED, UNRECOGNIZED -> "";
    };
  }

  private static String chosen(RouteRule rule) {
    return switch (rule.strategy()) {
      case ROUTE_STRATEGY_ROUND_ROBIN ->
          rule.lastAgentId().isEmpty()
              ? "first in round-robin order"
              : "next in round-robin order after " + rule.lastAgentId();
      case ROUTE_STRATEGY_AFFINITY ->
          "already serves the conversation, or else has the fewest messages";
      default -> "has the fewest unacknowledged messages";
    };
  }

  private static String versions(Agent agent, Ask ask) {
    return agent.getCapabilitiesList().stream()
        .filter(capability -> capability.getName().equals(ask.name()))
        .map(Capability::getVersion)
        .map(version -> version.isEmpty() ? "no version" : ask.name() + ':' + version)
        .collect(Collectors.joining(", "));
  }

  private static String missing(Agent agent, Ask ask, RouteRule rule) {
    List<Label> wanted = new ArrayList<>(ask.labels());
    wanted.addAll(rule.routing().getSelectorList());
    return wanted.stream()
        .filter(label -> !agent.getLabelsList().contains(label))
        .map(label -> label.getKey() + '=' + label.getValue())
        .distinct()
        .collect(Collectors.joining(", "));
  }

  static String until(Verdict verdict) {
    return switch (verdict) {
      case VERDICT_CHOSEN, VERDICT_ELIGIBLE -> "the agent drains, stops or loses its lease";
      case VERDICT_NOT_RUNNING -> "the agent recovers or registers again";
      case VERDICT_DRAINING, VERDICT_LEASE_ENDED -> "a new instance of the agent registers";
      case VERDICT_WRONG_VERSION, VERDICT_LABELS ->
          "the agent registers with a matching version and labels, or the route changes";
      case VERDICT_AT_CONCURRENCY, VERDICT_INBOX_FULL -> "the agent acknowledges a message";
      case VERDICT_UNSPECIFIED, UNRECOGNIZED -> "";
    };
  }
}
