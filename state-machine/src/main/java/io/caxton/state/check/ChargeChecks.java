package io.caxton.state.check;

import io.caxton.v1.Charge;
import io.caxton.v1.SpendingCap;
import java.util.List;

/** Amounts of budgets. */
public final class ChargeChecks {
  private static final int CHARGES_MAX = 8;
  private static final int KEY_CHARACTERS_MAX = 128;
  private static final int UNIT_CHARACTERS_MAX = 32;
  private static final long AMOUNT_MAX = 1_000_000_000_000_000L;

  private static final List<String> WRITTEN_BY_CLUSTER =
      List.of("text", "choices", "form", "permits", "default_answer");

  private ChargeChecks() {}

  public static void budget(Checks checks, Path path, String key, String unit) {
    checks.name(path, "key", key, Characters.ID, KEY_CHARACTERS_MAX);
    unit(checks, path, unit);
  }

  private static void unit(Checks checks, Path path, String unit) {
    checks.name(path, "unit", unit, Characters.PLAIN, UNIT_CHARACTERS_MAX);
  }

  public static void charge(Checks checks, Path path, Charge charge) {
    if (charge.getCapsOnly()) {
      checks.textMax(path, "key", charge.getKey(), 0);
      unit(checks, path, charge.getUnit());
    } else {
      budget(checks, path, charge.getKey(), charge.getUnit());
    }
    if (charge.getEstimated() && !charge.getCapsOnly()) {
      checks.fail(path, "estimated", "true", "it requires caps_only");
    }
    checks.range(path, "amount", charge.getAmount(), 0, AMOUNT_MAX);
  }

  public static void caps(Checks checks, Path path, List<SpendingCap> caps) {
    checks.countMax(path, "caps", caps.size(), CHARGES_MAX);
    for (int i = 0; i < caps.size() && !checks.failed(); i++) {
      SpendingCap cap = caps.get(i);
      Path item = path.in("caps", i);
      unit(checks, item, cap.getUnit());
      checks.range(item, "amount", cap.getAmount(), 1, AMOUNT_MAX);
      if (!cap.getKey().isEmpty()) {
        checks.fail(item, "key", Checks.shown(cap.getKey()), "the cluster sets it");
      }
      if (caps.subList(0, i).stream().anyMatch(other -> other.getUnit().equals(cap.getUnit()))) {
        checks.fail(item, "unit", Checks.shown(cap.getUnit()), "each unit may have only one cap");
      }
      cap.getAsk().getAllFields().keySet().stream()
          .filter(field -> WRITTEN_BY_CLUSTER.contains(field.getName()))
          .forEach(
              field ->
                  checks.fail(item.in("ask"), field.getName(), "given", "the cluster sets it"));
      NewQuestionChecks.question(
          checks, item.in("ask"), cap.getAsk().toBuilder().setText("?").build());
    }
  }

  public static void charges(Checks checks, Path path, String name, List<Charge> charges) {
    checks.countMax(path, name, charges.size(), CHARGES_MAX);
    for (int i = 0; i < charges.size() && !checks.failed(); i++) {
      Charge charge = charges.get(i);
      charge(checks, path.in(name, i), charge);
      if (charges.subList(0, i).stream()
          .anyMatch(
              other ->
                  other.getKey().equals(charge.getKey())
                      && other.getUnit().equals(charge.getUnit()))) {
        checks.fail(
            path.in(name, i),
            "key",
            Checks.shown(charge.getKey()),
            "each budget may appear only once");
      }
    }
  }
}
