import { checkInteger, checkOptions } from "./options.js";

/** An amount of one budget, such as `{ budget: "tenant/acme", unit: "tokens", amount: 4000 }`. */
export interface Charge {
  budget: string;
  unit: string;
  amount: number;
}

export function chargeMessage(charge: Charge) {
  checkOptions(charge, ["budget", "unit", "amount"]);
  const { budget, unit, amount } = charge;
  return { key: budget, unit, amount: checkInteger("amount", amount, 0, Number.MAX_SAFE_INTEGER) };
}
