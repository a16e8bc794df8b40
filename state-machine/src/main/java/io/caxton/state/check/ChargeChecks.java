package io.caxton.state.check;

import io.caxton.v1.Charge;
import java.util.List;

/** Amounts of budgets. */
public final class ChargeChecks {
  private static final int CHARGES_MAX = 8;
  private static final int KEY_CHARACTERS_MAX = 128;
  private static final int UNIT_CHARACTERS_MAX = 32;
  private static final long AMOUNT_MAX = 1_000_000_000_000_000L;

  private ChargeChecks() {}

  public static void budget(Checks checks, Path path, String key, String unit) {
    checks.name(path, "key", key, Characters.ID, KEY_CHARACTERS_MAX);
    checks.name(path, "unit", unit, Characters.PLAIN, UNIT_CHARACTERS_MAX);
  }

  public static void charge(Checks checks, Path path, Charge charge) {
    budget(checks, path, charge.getKey(), charge.getUnit());
    checks.range(path, "amount", charge.getAmount(), 0, AMOUNT_MAX);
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
