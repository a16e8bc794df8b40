import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";

export async function until(condition: () => unknown): Promise<void> {
  const deadline = Date.now() + 90_000;
  while (!(await condition())) {
    assert(Date.now() < deadline, `still false: ${String(condition)}`);
    await setTimeout(10);
  }
}
