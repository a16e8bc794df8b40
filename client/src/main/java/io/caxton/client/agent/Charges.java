package io.caxton.client.agent;

import io.caxton.v1.Charge;

/** Amounts that count toward budgets and spending caps. */
public final class Charges {
  /** Takes the place of a budget's key in a charge that counts only toward the run's caps. */
  public static final String CAPS_ONLY = "(caps only)";

  private Charges() {}

  /** Returns an amount of the budget with this key, or of {@link #CAPS_ONLY}. */
  public static Charge of(String budget, String unit, long amount) {
    Charge.Builder charge = Charge.newBuilder().setUnit(unit).setAmount(amount);
    return (budget.equals(CAPS_ONLY) ? charge.setCapsOnly(true) : charge.setKey(budget)).build();
  }
}
