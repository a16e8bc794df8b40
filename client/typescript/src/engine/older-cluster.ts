// Translates items for a cluster below feature level 12, so that runs continue during an upgrade.
// Such a cluster numbers no outcomes and reports no changes. Waits are polled, and end in a replay.
import { setTimeout as sleep } from "node:timers/promises";
import { EMPTY, type Init, MessageType, type pb } from "../protocol/index.js";
import { isSettled } from "./history.js";

const RETRY_MILLIS_MAX = 5000;
const BLOCKED_MILLIS = 200;

export async function translate(
  item: Init<pb.RunItem>,
  send: (item: Init<pb.RunItem>) => Promise<pb.RunResult>,
  release: (delayMillis: number) => Promise<unknown>,
): Promise<pb.RunResult> {
  const part = item.part && { ...item.part, spans: [] };
  const end = item.end && { ...item.end, costKnown: undefined };
  const result =
    item.key || part || item.spending
      ? await send({ ...item, part, end, awaits: undefined, origin: undefined })
      : new MessageType<pb.RunResult>("RunResult").decode(EMPTY);
  if (!item.awaits) return result;
  const { keys = [], blocked, suspend } = item.awaits;
  const outcomes = (result.outcomes = new MessageType<pb.RunOutcomes>("RunOutcomes").decode(EMPTY));
  const suspends = suspend && !suspend.cached;
  for (const mode of suspends && !suspend.wakeMillis ? ["poll", "wait"] : ["poll"]) {
    const results = await Promise.all(keys.map((key) => send({ key, [mode]: true })));
    outcomes.entries = results.map(({ effect }) => effect).filter(isSettled);
    if (outcomes.entries.length) return result;
  }
  if (suspends) {
    await release(Math.min(suspend.wakeMillis ?? 0, RETRY_MILLIS_MAX));
    outcomes.suspended = true;
  } else if (blocked) outcomes.unblocked = await sleep(BLOCKED_MILLIS, true);
  return result;
}
