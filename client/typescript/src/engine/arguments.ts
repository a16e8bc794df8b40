// Notices a replay that gives a child another input than it was recorded with.
import { createHash } from "node:crypto";
import { warn } from "../failures.js";
import type { Init, pb } from "../protocol/index.js";
import { nameOf } from "./contention.js";
import type { History } from "./history.js";
import type { Operation } from "./scope.js";

const ADVICE = "Take times, random values and outside data from the run or a step";

/** A difference alone is only logged, because a timestamp in the input is harmless. */
export class ArgumentGuard {
  /** The recorded digests that this pass did not give to their children. */
  readonly #displaced = new Map<number, string>();

  constructor(private readonly history: History) {}

  /** Returns the problem if a new child would repeat one that has another key. */
  check({ key, origin }: Operation, task: Init<pb.NewTask>): string | undefined {
    // Only the turns of a loop can exchange their children.
    const hash = createHash("sha1").update(`${nameOf(key)} ${task.queue} ${task.orderingKey} `);
    origin.argumentsDigest = hash
      .update(task.payload ?? "")
      .digest()
      .readUInt32BE();
    const recorded = this.history.entries.get(key)?.origin.argumentsDigest;
    if (recorded && recorded !== origin.argumentsDigest) {
      if (!this.#displaced.size)
        warn(`a replay of run ${this.history.runId} gave child '${key}' another input. ${ADVICE}`);
      this.#displaced.set(recorded, key);
    }
    const earlier = this.#displaced.get(origin.argumentsDigest);
    if (!earlier || recorded !== undefined) return undefined;
    return `child '${key}' would repeat the call that was recorded as '${earlier}', because the handler's order changed in a replay. ${ADVICE}`;
  }
}
