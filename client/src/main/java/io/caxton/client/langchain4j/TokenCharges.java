package io.caxton.client.langchain4j;

import dev.langchain4j.model.chat.response.ChatResponse;
import dev.langchain4j.model.output.TokenUsage;
import io.caxton.client.agent.Charges;
import io.caxton.client.agent.EffectCall;
import io.caxton.client.agent.EffectPolicy;
import io.caxton.client.agent.Run;
import io.caxton.client.agent.effect.LiveRun;
import io.caxton.v1.Charge;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Charges a model's usage to budgets and spending caps. */
final class TokenCharges {
  private static final Map<String, Function<TokenUsage, Integer>> COUNTS =
      Map.of(
          "tokens", TokenUsage::totalTokenCount,
          "input_tokens", TokenUsage::inputTokenCount,
          "output_tokens", TokenUsage::outputTokenCount);

  private TokenCharges() {}

  /** Adds an estimate for each capped unit that the policy does not charge. */
  static EffectPolicy withEstimates(Run run, EffectPolicy policy) {
    if (!(run instanceof LiveRun live)) {
      return policy;
    }
    List<Charge> charges = new ArrayList<>(policy.charges());
    for (String unit : live.cappedUnits()) {
      if (COUNTS.containsKey(unit)
          && charges.stream().noneMatch(own -> own.getUnit().equals(unit))) {
        charges.add(Charges.of(Charges.CAPS_ONLY, unit, 1).toBuilder().setEstimated(true).build());
      }
    }
    return policy.charging(charges.toArray(Charge[]::new));
  }

  /** In a capped unit, a total of zero counts as no usage, which spends the reservation. */
  static void report(Run run, EffectPolicy policy, ChatResponse response, EffectCall.Try effect) {
    for (Charge charge : policy.charges()) {
      String unit = charge.getUnit();
      boolean capped = run instanceof LiveRun live && live.cappedUnits().contains(unit);
      if ((capped || charge.getCapsOnly()) ? COUNTS.containsKey(unit) : unit.equals("tokens")) {
        Optional.ofNullable(response.tokenUsage())
            .filter(usage -> !capped || !Objects.equals(usage.totalTokenCount(), 0))
            .map(COUNTS.get(unit))
            .ifPresentOrElse(
                count -> effect.spent(charge.toBuilder().setAmount(count).build()),
                () -> warnIfEstimated(charge));
      }
    }
  }

  private static void warnIfEstimated(Charge charge) {
    if (charge.getEstimated()) {
      RecordedTools.warnOnce(
          TokenCharges.class,
          "a model reported no usage, so a spending cap counts only its estimate. Make the model"
              + " report usage, or give its calls a charge of your own");
    }
  }
}
