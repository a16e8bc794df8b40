// Notices a replay that gives a child another input than it was recorded with.
import { createHash } from "node:crypto";
import { warn } from "../failures.js";
import { type Init, pb } from "../protocol/index.js";
import { nameOf } from "./contention.js";
import type { Entry, History } from "./history.js";
import type { Operation } from "./scope.js";

const ADVICE = "Take times, random values and outside data from the run or a step";
const STALE =
  "because later calls have changed the agent's state. Correct the state with a new call instead";

/** A difference alone is only logged, because a timestamp in the input is harmless. */
export class ArgumentGuard {
  /** For a keyed agent, the position at which its state was last written. */
  stateRevision = 0;
  /** The recorded digests that this pass did not give to their children. */
  readonly #displaced = new Map<number, string>();

  constructor(private readonly history: History) {}

  /** A new answer could not prevent a call that has followed the earlier one. */
  checkQuestion({ key, scope }: Operation, permits = ""): string | undefined {
    const asked = this.history.entries.get(key);
    if (!this.stateRevision || !asked?.endedPosition || asked.question.asked.permits === permits)
      return undefined;
    const call = [...this.history.entries.values()].find(
      (each) =>
        each.begunPosition > asked.endedPosition &&
        each.key.startsWith(scope.prefix) &&
        this.#actedOnOlderState(each),
    );
    return (
      call &&
      `'${call.key}' has followed an answer to '${key}' that permitted another call, ${STALE}`
    );
  }

  /** A resumed child keeps its input, so it counts before it has ended. */
  #actedOnOlderState({ kind, state, reused, begunPosition }: Entry): boolean {
    const isDone = kind === pb.EntryKind.EFFECT && state === pb.EffectState.DONE;
    const isChild = kind === pb.EntryKind.CHILD && state !== pb.EffectState.FAILED;
    const isOlder = !reused && begunPosition > 0 && begunPosition < this.stateRevision;
    return (isDone || isChild) && isOlder;
  }

  /** Returns the problem if a new child would repeat one that has another key. */
  check({ key, origin }: Operation, task: Init<pb.NewTask>): string | undefined {
    // Only the turns of a loop can exchange their children.
    const hash = createHash("sha1").update(`${nameOf(key)} ${task.queue} ${task.orderingKey} `);
    origin.argumentsDigest = hash
      .update(task.payload ?? "")
      .digest()
      .readUInt32BE();
    const recorded = this.history.entries.get(key)?.origin.argumentsDigest;
    const differs = recorded && recorded !== origin.argumentsDigest;
    if (differs && this.#actedOnOlderState(this.history.known(key)))
      return `child '${key}' was started with another input, ${STALE}`;
    if (differs) {
      if (!this.#displaced.size)
        warn(`a replay of run ${this.history.runId} gave child '${key}' another input. ${ADVICE}`);
      this.#displaced.set(recorded, key);
    }
    const earlier = this.#displaced.get(origin.argumentsDigest);
    if (!earlier || recorded !== undefined) return undefined;
    return `child '${key}' would repeat the call that was recorded as '${earlier}', because the handler's order changed in a replay. ${ADVICE}`;
  }
}
