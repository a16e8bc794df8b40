// Matches each call of an agent with its record, even if a replay starts them in another order.
import { parse } from "../codec.js";
import { escape } from "../engine/keys.js";
import type { Scope } from "../engine/scope.js";
import { FinalFailure } from "../errors.js";
import type { pb } from "../protocol/index.js";
import type { Run } from "../run/run.js";
import { areDistinct, areSiblings, type Branch, mayDiffer } from "./branches.js";

/** Digests of what the agent was given. */
export interface Request {
  prompt: string;
  setup: string;
}

interface Start extends Request, Branch {
  number: number;
  origin: pb.Origin;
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
  last: number;
}

const scopes = new WeakMap<Scope, Map<string, Starts>>();

/** Records the request, and returns the name that its calls are recorded under. */
export async function identify(
  run: Run,
  name: string,
  request: Request,
  branch: Branch,
): Promise<string> {
  const { live } = run;
  const scope = live.scope();
  const starts = startsOf(scope, name);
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
  const claim = async (start?: Start) => {
    caller.moved = Boolean(start && mayDiffer(start, branch));
    if (start) starts.unclaimed.delete(start);
    if (start && !same(start)) starts.adopted.push(start);
    const id = `${name}-${start?.number ?? ++starts.last}`;
    await run.step(`${id}/start`, () => ({ ...request, ...branch }));
    return id;
  };
  const fits = (start: Start) => !(mayDiffer(start, branch) && areSiblings(start, branch));
  const turn = scope.queue.position + 1;
  const due = () =>
    [...starts.unclaimed].filter(({ origin }) => origin.turn <= turn && !origin.insertedAt);
  const exact = [...starts.unclaimed].filter(same).find(fits);
  if (exact ? twins.length && mayDiffer(exact, branch) : starts.adopted.some(same)) throw unclear();
  // If nothing unrecorded decided the order, the next record is this call before an edit.
  const edited = due().find((each) => fits(each) && scope.queue.reacting && !each.origin.lagMillis);
  const id = await claim(exact ?? edited);
  if (!live.history.known(scope.prefix + escape(`${id}/start`)).origin.insertedAt || !due().length)
    return id;
  // The replay has waited in vain for a recorded call, which this one would probably repeat.
  const similar = due().filter(({ prompt }) => prompt === request.prompt);
  if (similar.length !== 1 || !fits(similar[0]!)) throw unclear();
  return claim(similar[0]);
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
      last: found.at(-1)?.number ?? 0,
    });
  }
  return byName.get(name)!;
}
