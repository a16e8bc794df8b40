import { App } from "caxton-sdk";

export const app = new App({ declareOptions: true });

// A stand-in for a bank, which uses the idempotency key to drop a repeated request.
export const payments = new Map<string, number>();

function loadPrice(order: string): number {
  console.log(`Loading order ${order}`);
  return 900;
}

export const refund = app.task("refund", async (run, order: string) => {
  // A step's result is recorded, so the order is not loaded again after a crash.
  const cents = await run.step("load", () => loadPrice(order));
  // Waiting needs no running process, whether it takes ten seconds or ten days.
  if (!(await run.approve("approve", `Refund ${cents} cents for ${order}?`))) return "Declined.";
  // If a crash interrupts the payment, it is retried with the same idempotency key.
  await run.effect("pay", (call) => void payments.set(call.idempotencyKey, cents));
  return `Refunded ${cents} cents.`;
});
