// Matches each call of an agent with its record, even if a replay starts them in another order.
import { randomUUID } from "node:crypto";
import { parse } from "../codec.js";
import { escape } from "../engine/keys.js";
import type { Scope } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import { attempt } from "../failure/responses.js";
import type { pb } from "../protocol/index.js";
import type { Run } from "../run/run.js";
import {
  areDistinct,
  areSame,
  areSiblings,
  type Branch,
  isUntraced,
  mayDiffer,
} from "./branches.js";
import { Moves, sample } from "./moves.js";

/** Digests of what the agent was given. */
export interface Request {
  prompt: string;
  setup: string;
  /** What its tools have captured. This may change in a replay, but not to that of another call. */
  owner: string;
}

interface Start extends Request, Branch {
  number: number;
  origin: pb.Origin;
  words?: string;
}

/** A call of this pass. */
interface Caller extends Request, Branch {
  /** No I/O has ended since it began. */
  recent: boolean;
  /** It took a record that another branch may have made. */
  moved: boolean;
}

interface Starts {
  callers: Caller[];
  unclaimed: Set<Start>;
  /** The records that went to a call with another request. */
  adopted: Start[];
  /** The records that went to a call with another owner. */
  foreign: Start[];
  last: number;
  moves: Moves;
}

const scopes = new WeakMap<Scope, Map<string, Starts>>();

/** Records the request, and returns the name that its calls are recorded under and a random seed. */
export async function identify(
  run: Run,
  name: string,
  request: Request,
  text: string,
  branch: Branch,
): Promise<[id: string, seed: string]> {
  const { live } = run;
  const scope = live.scope();
  const starts = startsOf(scope, name);
  // A limiter starts its next job after an outcome, but I/O may have ordered its queue.
  if (branch.path === undefined && starts.callers.some((each) => each.unordered))
    branch = { ...branch, unordered: true };
  const unclear = () =>
    live.fail(
      new FinalFailure(
        `a replay gave '${scope.prefix}${name}' another prompt or branch, and cannot tell which recorded calls belong to it. ` +
          "Take times and outside data from steps, and give an agent that new code adds its own name",
      ),
      scope,
    );
  const same = ({ prompt, setup }: Request) => prompt === request.prompt && setup === request.setup;
  const twins = starts.callers.filter(same);
  if (twins.some((twin) => twin.moved || !(twin.recent || areDistinct(twin, branch))))
    throw live.fail(
      new FinalFailure(
        `'${scope.prefix}${name}' got equal requests in an order that is not recorded, so a replay could swap their results. ` +
          "Put the I/O before them in steps, or give each call its own runtimeContext, such as { customer }",
      ),
      scope,
    );
  const caller = { ...request, ...branch, recent: true, moved: false };
  starts.callers.push(caller);
  process.nextTick(() => (caller.recent = false));
  const claim = async (start?: Start): Promise<[string, string]> => {
    if (start?.owner !== request.owner) {
      const others = [...starts.foreign, ...(start ? starts.unclaimed : [])];
      const rivals = start && same(start) ? others.filter(same) : others;
      if (rivals.some(({ owner }) => owner === request.owner) && request.owner) throw unclear();
      if (start) starts.foreign.push(start);
    }
    caller.moved = Boolean(
      start && (same(start) ? mayDiffer(start, branch) : !areSame(start, branch)),
    );
    if (start) starts.unclaimed.delete(start);
    if (start && !same(start)) starts.adopted.push(start);
    const number = start?.number ?? ++starts.last;
    if (!(start && same(start)) && starts.moves.isMoved(number, text))
      throw live.fail(
        new FinalFailure(
          `a replay gave the calls of '${scope.prefix}${name}' other prompts in another order, which may swap their results. Put the change behind run.version, and resume the run`,
        ),
        scope,
      );
    const id = `${name}-${number}`;
    // Unlike a plain step, this one is never recorded before its place in the replay is known.
    const started = await run.startStep(`${id}/start`, () => ({
      ...request,
      ...branch,
      words: sample(text),
      seed: randomUUID(),
    }));
    return [id, (await started.result()).seed];
  };
  const fits = (start: Start) =>
    !((start.unordered || branch.unordered) && areSiblings(start, branch));
  let turn = scope.queue.position + 1;
  const due = () =>
    [...starts.unclaimed].filter(({ origin }) => origin.turn <= turn && !origin.insertedAt);
  const equal = [...starts.unclaimed].filter(same).filter(fits);
  const exact = equal.find((each) => !areSiblings(each, branch)) ?? equal[0];
  const contested = exact
    ? twins.length + equal.length > 1 && mayDiffer(exact, branch)
    : starts.adopted.some(same) ||
      starts.callers.some((each) => each.moved && each.prompt === request.prompt);
  if (contested) throw unclear();
  // If nothing unrecorded decided the order, the next record is this call before an edit.
  const edited = ([...starts.unclaimed].some(isUntraced) ? [] : due()).find(
    (each) => areSame(each, branch) && scope.queue.reacting && !each.origin.lagMillis,
  );
  if (!exact) checkNotMoved(run, request, branch);
  const claimed = await claim(exact ?? edited);
  const { origin } = live.history.known(scope.prefix + escape(`${claimed[0]}/start`));
  if (!origin.insertedAt) return claimed;
  // Other branches may have advanced before the replay missed a record.
  turn = origin.turn;
  if (!due().length) {
    checkNotRenamed(run, name, turn, same);
    return claimed;
  }
  // The replay has waited in vain for a recorded call, which this one would probably repeat.
  const similar = due().filter(({ prompt }) => prompt === request.prompt);
  if (similar.length !== 1 || !fits(similar[0]!)) throw unclear();
  return claim(similar[0]);
}

/** A call from a step is recorded as the handler's in a pass in which it loses its context. */
function checkNotMoved({ live }: Run, request: Request, branch: Branch): void {
  const { owner } = live.scope();
  if (!owner && !branch.lostContext) return;
  for (const { key, result, origin } of live.history.entries.values()) {
    if (live.history.reached.has(key) || !/-\d+\/start$/.test(key)) continue;
    const start = attempt(() => parse(result, key) as Start);
    const enclosing = key.slice(0, Math.max(0, origin.scopeLength - 1));
    const moved = owner
      ? !enclosing && start?.lostContext
      : enclosing && !live.history.settled(enclosing);
    if (moved && start?.prompt === request.prompt)
      throw live.fail(
        new FinalFailure(
          `an agent may repeat '${key}', which began in another async context. If a queue calls your function, pass AsyncResource.bind(fn) to it`,
        ),
      );
  }
}

function checkNotRenamed(
  { live }: Run,
  name: string,
  turn: number,
  same: (request: Request) => boolean,
): void {
  const { prefix, queue } = live.scope();
  for (const { key, result, origin } of live.history.begunIn(prefix)) {
    const old = /^(.+)-\d+\/start$/.exec(key.slice(prefix.length))?.[1];
    if (!old || old === escape(name) || queue.begun.has(key) || origin.turn > turn) continue;
    if (attempt(() => same(parse(result, key) as Request)))
      throw live.fail(
        new FinalFailure(
          `'${name}' would repeat the calls recorded for '${old}'. Restore that name, or put the change behind run.version`,
        ),
      );
  }
}

function startsOf(scope: Scope, name: string): Starts {
  const byName = scopes.get(scope) ?? new Map<string, Starts>();
  scopes.set(scope, byName);
  if (!byName.has(name)) {
    const prefix = `${scope.prefix}${escape(name)}-`;
    const found: Start[] = [];
    for (const { key, result, origin } of scope.invocation.history.entries.values()) {
      const match = key.startsWith(prefix) && /^(\d+)\/start$/.exec(key.slice(prefix.length));
      if (match)
        found.push({
          ...(parse(result, key) as Request & Branch),
          number: Number(match[1]),
          origin,
        });
    }
    found.sort((a, b) => a.number - b.number);
    byName.set(name, {
      callers: [],
      unclaimed: new Set(found),
      adopted: [],
      foreign: [],
      moves: new Moves(found),
      last: found.at(-1)?.number ?? 0,
    });
  }
  return byName.get(name)!;
}
