// Restarts or rejects a replay that takes another path than its history.
import { type HandlerExit, RetryAfter } from "../errors.js";
import { warn } from "../failures.js";
import { type BranchEnds, overtaken } from "./branch-ends.js";
import type { History } from "./history.js";
import { recordPassed } from "./markers.js";
import { lostRace, replaced } from "./passed-branches.js";
import type { Scheduler } from "./scheduler.js";
import type { Operation, Scope } from "./scope.js";

const REPLAYS_MAX = 3;
const REPLAYS_REMEMBERED = 10_000;
// The runs whose replay was given up because a branch fell behind.
const replayedAgain: string[] = [];

interface Attempt {
  readonly root: Scope;
  readonly history: History;
  readonly scheduler: Scheduler;
  readonly grant: { taskId: string };
  check(scope: Scope): void;
  fail(error: Error, scope: Scope): HandlerExit;
}

export class DivergenceGuard {
  constructor(private readonly live: Attempt) {}

  /** Starts the replay again if the code has joined branches that ended in another order. */
  restoreEnds(scope: Scope, key: string): void {
    this.#restore(endsFor(scope, key)?.markersBefore(key, scope.queue.position), scope);
  }

  #restore(markers: string[] | undefined, scope: Scope): void {
    if (!markers?.length) return;
    this.live.check(scope);
    for (const marker of markers) recordPassed(this.live.scheduler.exchange, marker, 0);
    const problem = "new code has changed the order in which branches end";
    throw this.live.fail(new RetryAfter(0, problem, { charged: false }), scope);
  }

  checkEnds(operation: Operation): void {
    const { scope, key } = operation;
    const addition = endsFor(scope, key)?.began(operation, scope.queue.races);
    if (!addition) return;
    const problem = `reached '${key}' with a winner in place of the recorded one`;
    this.#reject(overtaken(`${problem}, which was waiting for '${addition}'`), scope);
  }

  #reject(failure: Error, scope: Scope): never {
    this.replayAgain(failure.message, scope);
    throw this.live.fail(failure, scope);
  }

  checkWinner({ scope, key }: Operation): void {
    const { passed, ends, position } = scope.queue;
    const winner = passed?.lostCause(key, position);
    // An addition that comes first begins before its recorded turn.
    if (winner && !ends?.comesFirst(this.live.history.known(key).outcome)) {
      this.#recordLosers();
      this.replayAgain(`'${winner}' was not reached in time`, scope);
      throw this.live.fail(lostRace(winner, key), scope);
    }
  }

  checkCall(call: Operation): void {
    let outer = call;
    while (outer.scope.owner) outer = outer.scope.owner;
    const { entries } = this.live.history;
    if (entries.has(call.key) || entries.has(outer.key)) return;
    const { ends } = this.live.root.queue;
    this.#restore(ends?.markersBeforeCall(outer), call.scope);
    this.#checkPassedBranches(outer, call.scope);
    const rival = ends?.rival(outer);
    if (rival)
      this.#reject(
        overtaken(`began '${outer.key}' in place of the recorded '${rival}'`),
        call.scope,
      );
  }

  #checkPassedBranches({ key, origin }: Operation, scope: Scope): void {
    const { passed } = this.live.root.queue;
    const recorded = passed?.rival(origin.turn, origin.site);
    if (!passed || !recorded) return;
    if (passed.joined) this.#recordLosers();
    this.replayAgain(`'${recorded}' was not reached in time`, scope);
    if (passed.joined || passed.hadFinished(recorded))
      throw this.live.fail(replaced(recorded, key), scope);
    passed.tolerant = true;
  }

  #recordLosers(): void {
    for (const key of this.live.root.queue.passed!.takeLosers())
      recordPassed(this.live.scheduler.exchange, key, 0);
  }

  /** Ends the attempt without charging it, and returns only if that has not helped. */
  replayAgain(problem: string, scope: Scope): void {
    this.live.check(scope);
    const count = replayedAgain.filter((id) => id === this.live.history.runId).length;
    if (count >= REPLAYS_MAX) return;
    if (replayedAgain.push(this.live.history.runId) > REPLAYS_REMEMBERED) replayedAgain.shift();
    throw this.live.fail(
      new RetryAfter(1000 * Math.random() * 4 ** count, problem, { charged: false }),
      scope,
    );
  }

  arrivedLate(scope: Scope, key: string): void {
    let problem = `the handler reached '${key}' too late to observe it in its recorded order`;
    if (scope.queue.isHopeless(key)) problem += ", because a limiter now admits fewer operations";
    else this.replayAgain(problem, scope);
    scope.queue.overtaken = undefined;
    warn(`run ${this.live.grant.taskId} continues as if its code had changed: ${problem}`);
  }
}

function endsFor({ queue }: Scope, key: string): BranchEnds | undefined {
  // A new version marker makes the replay start again anyway.
  return queue.marker || key.includes("caxton-") ? undefined : queue.ends;
}
