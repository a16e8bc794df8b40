// What the code of a step or effect knows about its try.
import { type Charge, type ChargeMessage, chargeMessage } from "../charge.js";
import { warn } from "../failures.js";

export interface StepCall {
  /** Aborts when this try's result is no longer wanted. */
  readonly signal: AbortSignal;
}

export interface EffectCall extends StepCall {
  /** The same in every try. */
  readonly idempotencyKey: string;
  /** The number of the try, from 1. */
  readonly number: number;
  /** Reports an amount that was used. The sum of the reports replaces the reservation. */
  readonly spent: (...charge: [Charge] | [budget: string, unit: string, amount: number]) => void;
}

/** Returns `EffectCall.spent`, which adds to `sums`. */
export function spender(
  key: string,
  reserved: ChargeMessage[],
  sums: ChargeMessage[],
): EffectCall["spent"] {
  return (...given) => {
    const charge = chargeMessage(
      given.length === 1 ? given[0] : { budget: given[0], unit: given[1], amount: given[2] },
    );
    const same = (other: ChargeMessage) => other.key === charge.key && other.unit === charge.unit;
    const sum = sums.find(same);
    if (sum) sum.amount += charge.amount;
    else sums.push(charge);
    // Throwing would lose the result of a call that has been paid for.
    if (!reserved.some(same))
      warn(
        `effect '${key}' reserved no '${charge.unit}' of budget '${charge.key}', so its report is not charged`,
      );
  };
}
