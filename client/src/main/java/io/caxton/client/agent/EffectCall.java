package io.caxton.client.agent;

import io.caxton.v1.Charge;

/** A call to the outside: a model, a tool, a payment. */
@FunctionalInterface
public interface EffectCall<T> {
  /** One try of it. */
  interface Try {
    /**
     * For the other side to know a repetition by: the same in every try and attempt, and no other
     * effect's.
     */
    String idempotencyKey();

    /** From 1. */
    int number();

    /** Reports an amount that was used. The sum of the reports replaces the reservation. */
    void spent(Charge used);

    /** Reports an amount that was used; see {@link #spent(Charge)}. */
    default void spent(String budget, String unit, long amount) {
      spent(Charges.of(budget, unit, amount));
    }
  }

  /**
   * An exception means that the call failed. If it is caused by a timeout, an interrupt, a broken
   * connection or {@link EffectUnknown}, the outcome is unknown instead.
   */
  T call(Try effect) throws Exception;
}
