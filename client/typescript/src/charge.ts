import { checkInteger, checkOptions } from "./options.js";

/** Takes the place of a budget's key in a charge that counts only toward the run's spending caps. */
export const CAPS_ONLY = "(caps only)";

/** An amount of one budget, such as `{ budget: "tenant/acme", unit: "tokens", amount: 4000 }`. */
export interface Charge {
  budget: string;
  unit: string;
  amount: number;
}

/** The cluster raises its amount to the largest cost that such a call has reported. */
export class Estimate implements Charge {
  readonly budget = CAPS_ONLY;
  readonly amount = 1;

  constructor(readonly unit: string) {}
}

export interface ChargeMessage {
  key: string;
  unit: string;
  amount: number;
  capsOnly?: boolean;
  estimated?: boolean;
}

export function chargeMessage(charge: Charge): ChargeMessage {
  checkOptions(charge, ["budget", "unit", "amount"]);
  const { budget, unit, amount } = charge;
  checkInteger("amount", amount, 0, Number.MAX_SAFE_INTEGER);
  if (budget !== CAPS_ONLY) return { key: budget, unit, amount };
  return { key: "", unit, amount, capsOnly: true, estimated: charge instanceof Estimate };
}
