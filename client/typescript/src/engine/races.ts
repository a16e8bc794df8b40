// Keeps a wait that lost `Promise.race` or `Promise.any` from swallowing a signal. JavaScript does
// not tell a promise that it lost, so both functions are wrapped. Their results do not change.
import { FinalFailure } from "../errors.js";
import { warn } from "../failures.js";
import { pb } from "../protocol/index.js";
import { now } from "../time.js";
import { isTakenFrom, mayQuote } from "./payload-parts.js";
import { current, type Operation, type Rival, type Scope } from "./scope.js";
import {
  type Executor,
  isResolver,
  promisesByResolver,
  settlesPromise,
  timeOut,
  watchResolvers,
  type Wrapped,
} from "./wrappers.js";

type Callback = (value: unknown) => unknown;

/** Who would see the value of a promise. */
class Interest implements Wrapped {
  /** The undecided races, or undefined if it has entered none. */
  races?: number;
  /** Something other than a race has subscribed to it. */
  read = false;
  /** It was fulfilled after losing, and has not been looked at since. */
  missed = false;
  /** It is set only after its first race, because code that polls a call still wants it. */
  lostTo?: Rival;
  decided = 0;
  /** It has won a race that had not itself lost. */
  passedOn = false;
  changed?: (hasNewReader?: boolean) => void;
  readonly readIn = new Set<Executor>();
  /** It also has a reader outside any wrapper. */
  shared = false;
  /** It is a wait for a signal, or a race of only such waits, so it can stop consuming. */
  pausable = false;
  /** The wait for a signal whose promise it is. */
  operation?: Operation;
  /** It is a branch that has returned. */
  fulfilled = false;
  /** Its last race had a member that had already settled, so the code only looks at it. */
  peeked = false;
  /** `finally` and the combinators count twice, so their functions never pass for the only reader. */
  readers = 0;

  /** One of the readers can no longer pass a value on. */
  leave(): void {
    if (--this.readers > 0) return;
    this.read = this.shared = this.peeked = false;
    this.races ??= 0;
    this.changed?.();
  }

  giveUp(): void {
    this.readIn.clear();
    this.peeked = false;
    this.races ??= 0;
    this.read = this.shared;
    this.changed?.();
  }

  get lost(): boolean {
    return this.races === 0 && !this.read;
  }
}

/** The waits of one scope for one name. */
interface Waits {
  last?: [Operation, Interest];
  /** The signal is lost unless one of these promises is read after all. */
  missed?: [Operation, ...Interest[]];
  /** A losing branch has turned this signal into some other value. */
  converted?: [Operation, ...Interest[]];
}

const interests = new WeakMap<object, Interest>();
const waits = new WeakMap<Scope, Map<string, Waits>>();
/** The steps and effects of handlers, by their promises. */
export const localCalls = new WeakMap<object, Operation>();
/** The promises that replace a signal's payload, as in `signal("stop").then(() => -1)`. */
const tags = new WeakSet<object>();
let subscribing = false;

export function watchRaces(): void {
  for (const name of ["race", "any"] as const) {
    const wrapped = new Proxy(
      Reflect.get(Promise, name) as (members: unknown) => Promise<unknown>,
      {
        apply(plain, self, [given]: [Iterable<unknown>]) {
          const scope = current.getStore();
          if (!scope?.used || scope.closed || !(Symbol.iterator in Object(given)))
            return plain.call(self, given);
          const members = [...given];
          return withoutReading(() => follow(scope, members, plain.call(self, members)));
        },
      },
    );
    Reflect.set(Promise, name, wrapped);
  }
  watchResolvers(() => current.getStore() !== undefined);
}

/** Calls `changed` when a wait's promise may have lost its last reader or gained a new one. */
export function watchSignal(
  scope: Scope,
  operation: Operation,
  promise: Promise<unknown>,
  changed: (lost: boolean) => void,
): void {
  const interest = track(promise);
  interest.pausable = true;
  interest.operation = operation;
  watchReaders(scope, promise, interest, changed);
  const named = waitsFor(scope, operation);
  const [last, use] = named.last ?? [];
  // A wait that the handler has only prepared cannot have lost, so it keeps its precedence.
  if (last && !last.delivered && !use?.read && use?.races === undefined)
    operation.signal!.turn = last.signal!.turn;
  named.last = [operation, interest];
}

/** `promise` is a wait for a signal, or a race that contains one. */
function watchReaders(
  scope: Scope,
  promise: Promise<unknown>,
  interest: Interest,
  changed: (lost: boolean) => void,
): void {
  const { operation } = interest;
  const { executors } = scope.timers!;
  executors.waits.add(interest);
  interest.changed = (hasNewReader) => {
    if (hasNewReader && !executors.running(interest)) interest.shared = true;
    changed(interest.lost);
  };
  Reflect.defineProperty(promise, "then", {
    value(fulfilled?: Callback, rejected?: Callback) {
      const resolver = !subscribing && isResolver(fulfilled) && fulfilled;
      const wrapper = resolver && promisesByResolver.get(resolver);
      const unknown = operation && resolver && !wrapper && executors.running();
      const reader = unknown ? noteIfIgnored(scope, operation, interest, resolver) : fulfilled;
      const derived = Promise.prototype.then.call(promise, reader, rejected);
      if (fulfilled?.length === 0) tags.add(derived);
      if (!wrapper) return derived;
      // The resolver of a settled promise ignores a signal.
      const leave = () => interest.leave();
      wrapper.then(leave, leave);
      return passReaders(promise, derived);
    },
  });
  // p-timeout uses no race, but calls this method when it gives up.
  Reflect.defineProperty(promise, "cancel", { value: () => timeOut(interest) });
}

/** An executor's promise cannot be found from its resolver, so a loss shows only afterwards. */
function noteIfIgnored(
  scope: Scope,
  operation: Operation,
  interest: Interest,
  resolver: Callback,
): Callback {
  return (value) => {
    let result: unknown;
    if (!settlesPromise(() => (result = resolver(value)))) {
      interest.leave();
      interest.missed = interest.lost;
      if (interest.missed) waitsFor(scope, operation).missed = [operation, interest];
    }
    return result;
  };
}

/** Whatever reads `derived` counts as a reader of the wait, but an error handler or cleanup does not. */
function passReaders(wait: Promise<unknown>, derived: Promise<unknown>): Promise<unknown> {
  Reflect.defineProperty(derived, "constructor", {
    configurable: true,
    get: () => wait.constructor,
  });
  for (const name of ["catch", "finally"] as const) {
    const plain = derived[name].bind(derived) as (callback: () => void) => Promise<unknown>;
    Reflect.defineProperty(derived, name, {
      value: (callback: () => void) =>
        passReaders(
          wait,
          withoutReading(() => plain(callback)),
        ),
    });
  }
  return derived;
}

function withoutReading<T>(subscribe: () => T): T {
  subscribing = true;
  try {
    return subscribe();
  } finally {
    subscribing = false;
  }
}

/** Marks the promise as lost, if it is a wait for a signal. */
export function giveUp(promise: unknown): void {
  const interest = interests.get(promise as object);
  if (interest?.changed) interest.giveUp();
}

/** Returns an error if the previous signal with this name went only to the loser of a race. */
export function findLostSignal(scope: Scope, operation: Operation): Error | undefined {
  return lostIn(waitsFor(scope, operation).missed);
}

/** A continuation takes the place of the next wait for every name. */
export function findAnyLostSignal(scope: Scope): Error | undefined {
  return Array.from(
    waits.get(scope)?.values() ?? [],
    (each) => lostIn(each.missed) ?? lostIn(each.converted),
  ).find(Boolean);
}

function lostIn(missed?: [Operation, ...Interest[]]): Error | undefined {
  const [loser, ...promises] = missed ?? [];
  if (!loser || !promises.every((each) => each.missed)) return undefined;
  return new FinalFailure(
    `'${loser.key}' received signal '${loser.signal!.name}' after its branch had lost a race, so nothing read it. ` +
      "Use the signal's timeout option, or race run.startSignal(...) with run.any",
  );
}

function waitsFor(scope: Scope, { signal }: Operation): Waits {
  const byName = waits.get(scope) ?? new Map<string, Waits>();
  const named = byName.get(signal!.name) ?? {};
  waits.set(scope, byName.set(signal!.name, named));
  return named;
}

function follow(scope: Scope, members: unknown[], race: Promise<unknown>): Promise<unknown> {
  const entered = members
    .filter(isPlainPromise)
    .map((each) => interests.get(each) ?? trackBranch(scope, each));
  const count = (change: number) => {
    for (const interest of entered) {
      interest.races = (interest.races ?? 0) + change;
      interest.missed = false;
      interest.changed?.();
    }
  };
  let isOpen = true;
  let isWanted = true;
  let isNew = true;
  const decided = () => {
    const rival = rivalIn(scope);
    for (const interest of entered) {
      interest.lostTo = interest.decided++ ? undefined : rival;
      interest.peeked = isNew;
    }
    scope.racedAt = now();
    scope.queue.raceDecided();
    scope.queue.races--;
    isOpen = false;
    if (isWanted) count(-1);
  };
  scope.queue.races++;
  count(1);
  race.then(decided, decided);
  if (!isPlainPromise(race) || !entered.some(({ changed }) => changed)) return race;
  void Promise.resolve()
    .then()
    .then(() => (isNew = false));
  // If a race loses, so do its signals. But any other member could overtake a paused one, so a
  // race with such a member continues as a branch.
  const pausable = entered.filter((each) => each.pausable).length === members.length;
  const interest = Object.assign(trackBranch(scope, race, entered), { pausable });
  watchReaders(scope, race, interest, (lost) => {
    if (!pausable || !isOpen || lost !== isWanted) return;
    if (lost && interest.peeked) return;
    isWanted = !lost;
    count(lost ? -1 : 1);
  });
  return race;
}

function rivalIn({ delivering, timers, returned }: Scope): Rival | undefined {
  if (timers?.isRinging || delivering?.kind === pb.EntryKind.SLEEP) return "deadline";
  return returned ? "exit" : undefined;
}

function isPlainPromise(value: unknown): value is Promise<unknown> {
  return value instanceof Promise && Object.getPrototypeOf(value) === Promise.prototype;
}

/** A branch may act on a signal itself. Only one that returns its data has missed it. */
function trackBranch(scope: Scope, branch: Promise<unknown>, members: Interest[] = []): Interest {
  const interest = track(branch);
  const call = localCalls.get(branch);
  if (call) call.interest = interest;
  const fulfilled = (result: unknown) => {
    const cause = scope.delivering;
    interest.fulfilled = true;
    // If the branch is a race, its winner may have another reader.
    const raced = members.filter((each) => each.fulfilled || (cause && each.operation === cause));
    for (const each of raced) each.passedOn ||= !interest.lost;
    if (!interest.lost || !cause?.signal || result === undefined) return;
    if (raced.some((each) => !each.lost || each.passedOn)) return;
    const same = isTakenFrom(result, cause.value);
    if (!same && mayQuote(result, cause.value))
      warn(
        `'${cause.key}' received signal '${cause.signal.name}' after its branch had lost a race, ` +
          "so the branch's result may never be read. Use the signal's timeout option",
      );
    if (!same && !tags.has(branch)) return;
    for (const each of [interest, ...raced]) each.missed = true;
    waitsFor(scope, cause)[same ? "missed" : "converted"] = [cause, interest, ...raced];
  };
  branch.then(fulfilled, () => undefined);
  return interest;
}

/** `await`, `then` and all combinators read a promise's constructor when they subscribe to it. */
function track(promise: Promise<unknown>): Interest {
  const interest = new Interest();
  interests.set(promise, interest);
  Reflect.defineProperty(promise, "constructor", {
    configurable: true,
    get() {
      if (!subscribing) {
        interest.read = true;
        interest.readers++;
        interest.missed = false;
        interest.changed?.(true);
      }
      return Promise;
    },
  });
  return interest;
}
