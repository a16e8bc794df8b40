// Restarts or rejects a replay that takes another path than its history.
import { type HandlerExit, RetryAfter } from "../errors.js";
import { warn } from "../failures.js";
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

  checkWinner({ scope, key }: Operation): void {
    const winner = scope.queue.passed?.lostCause(key, scope.queue.position);
    if (winner) {
      this.#recordLosers();
      this.replayAgain(`'${winner}' was not reached in time`, scope);
      throw this.live.fail(lostRace(winner, key), scope);
    }
  }

  checkCall(call: Operation): void {
    const { passed } = this.live.root.queue;
    if (!passed || this.live.history.entries.has(call.key)) return;
    let outer = call;
    while (outer.scope.owner) outer = outer.scope.owner;
    const recorded =
      !this.live.history.entries.has(outer.key) &&
      passed.rival(outer.origin.turn, outer.origin.site);
    if (!recorded) return;
    if (passed.joined) this.#recordLosers();
    this.replayAgain(`'${recorded}' was not reached in time`, call.scope);
    if (passed.joined || passed.hadFinished(recorded))
      throw this.live.fail(replaced(recorded, outer.key), call.scope);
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
