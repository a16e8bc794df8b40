import { NotFound, RevisionMismatch } from "../errors.js";
import { describe, warn } from "../failures.js";
import type { pb } from "../protocol/index.js";
import { millis } from "../time.js";
import type { Transport } from "../transport/transport.js";

const SETTINGS = [
  "retry",
  "leaseMillis",
  "tasksMax",
  "runningMax",
  "runningMaxPerKey",
  "rateTasks",
  "ratePeriodMillis",
  "deadRetentionMillis",
  "deadTasksMax",
  "criticality",
];

/** Keeps finished runs and their input for a week, unless the queue has its own setting. */
export async function setRetention(transport: Transport, name: string, tries = 5): Promise<void> {
  try {
    const old = await read(transport, name);
    if (old.retentionMillis || old.retentionTasks) return;
    const kept = Object.fromEntries(
      Object.entries(old).filter(([field]) => SETTINGS.includes(field)),
    );
    const queue = { ...kept, name, retentionMillis: millis("7d"), keepPayload: true };
    await transport.call("PutQueue", { queue, expectedRevision: old.revision ?? 0 });
  } catch (error) {
    if (error instanceof RevisionMismatch && tries > 1)
      await setRetention(transport, name, tries - 1);
    else warn(`could not set the retention of queue ${name}: ${describe(error)}`);
  }
}

async function read(transport: Transport, name: string): Promise<Partial<pb.Queue>> {
  try {
    return (await transport.call("GetQueue", { name })).queue;
  } catch (error) {
    if (error instanceof NotFound) return {};
    throw error;
  }
}
