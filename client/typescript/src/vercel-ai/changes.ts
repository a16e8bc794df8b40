// Records how a tool changes its contexts and the data that it captures, and repeats those changes
// when a replay skips the tool.
import { parse } from "../codec.js";
import type { EffectCall } from "../engine/effect-call.js";
import { isResolver } from "../engine/wrappers.js";
import type { Invocation } from "../engine/invocation.js";
import { FinalFailure } from "../errors.js";
import { attempt } from "../failure/responses.js";
import { warn } from "../failures.js";
import { isContainer, writeJson } from "../json.js";
import { Latch } from "../latch.js";
import { keptErrors } from "./calls.js";
import type { Conversation } from "./conversation.js";
import { isUiWriter } from "./fingerprints.js";
import { Opaque } from "./opaque.js";
import { Origins } from "./origins.js";
import { type Patch, PatchError, Patches, type View } from "./patches.js";
import type { Reach } from "./reach.js";
import { isFlat, locate, type Snapshot, snapshot, unsettle } from "./snapshots.js";
import { isUnrecorded } from "./unrecorded.js";
import { load, pack, store } from "./values.js";
import { switchTo, Writer } from "./writers.js";

/** The unfinished tool calls that may have made a change instead. */
type Rivals = [key: string, interruptions: number][];

interface Pass {
  id: symbol;
  /** Orders the records, because parallel tools may be delivered in another order. */
  clock: number;
  open: Map<string, Writer>;
  /** The calls that are running or being replayed, and the keys of the effects that contain them. */
  views: Map<View, { key: string; outer: string }>;
  patches: Patches;
  /** The tools that have returned with changes, until their results are recorded. */
  closing: Map<Latch, string>;
}

const ADVICE = "Return the data from the tool, or wrap a client, cache or logger in unrecorded()";
/** Stands for changes that could not be read, which must not cost the tool its result. */
const UNREADABLE: Patch = { path: [], target: [[]], fields: [], whole: false };

const variableOf = ({ path }: Patch) => (path[0] as string | undefined) ?? "its data";

const warned = new Set<string>();
const passes = new WeakMap<Invocation, Pass>();
/** An object that two passes have seen, such as a cache, belongs to neither. */
const owners = new WeakMap<object, symbol | undefined>();

/** A method or a setter could change any field. */
const isRecord = (value: unknown) =>
  isContainer(value) &&
  !Array.isArray(value) &&
  Object.values(Object.getOwnPropertyDescriptors(value)).every(
    (field) => "value" in field && typeof field.value !== "function",
  );

export class Changes {
  readonly #pass: Pass;
  readonly #roots: Map<string, unknown>;
  readonly #before: Snapshot;
  readonly #read: () => Snapshot;
  readonly #opaque: Opaque;
  readonly #view: View;
  #ran = false;

  constructor(
    private readonly conversation: Conversation,
    private readonly name: string,
    private readonly tool: string,
    reach: Reach,
  ) {
    const { live } = conversation.run;
    if (!passes.has(live))
      passes.set(live, {
        id: Symbol(),
        clock: 0,
        open: new Map(),
        views: new Map(),
        patches: new Patches(),
        closing: new Map(),
      });
    this.#pass = passes.get(live)!;
    this.#roots = new Map([["the context", [...conversation.contexts]]]);
    // Changes to the fields that the tool does not name are those of callbacks or other branches.
    const watched = new Map<unknown, Set<unknown> | undefined>();
    const direct = [...conversation.contexts];
    for (const [path, { root, indirect }] of reach.variables) {
      if (!indirect) direct.push(root);
      const [variable, field] = path.split(".");
      this.#roots.set(variable!, root);
      if (!field || !isRecord(root)) watched.set(root, undefined);
      else watched.set(root, (watched.has(root) ? watched.get(root) : new Set())?.add(field));
    }
    snapshot(direct, (each) => this.#claim(each) && !isFlat(each));
    direct.filter(isResolver).forEach((each) => this.#claim(each as object));
    // The tool may also reach a variable's object through another one.
    for (const [holder, { fields }] of snapshot(
      this.#roots,
      (each) => this.#owns(each) && !isFlat(each),
    ))
      if (holder !== this.#roots)
        for (const field of fields) field.forEach((each) => watched.delete(each));
    this.#read = () =>
      snapshot(this.#roots, (each) => this.#owns(each) && !isUiWriter(each), watched);
    this.#before = this.#read();
    // A module-level object belongs to no run, so a replay must not change it again.
    const origins = new Origins(reach, this.#before, (found) => owners.set(found, undefined));
    this.#view = { before: this.#before, peers: new Map(), origins };
    this.#join();
    this.#opaque = new Opaque(conversation, name, {
      roots: this.#roots,
      arrows: reach.arrows,
      restored: this.#before,
      owns: this.#owns,
      tick: this.#tick,
      warn: this.#warn,
    });
  }

  #join(): void {
    const { prefix, owner } = this.conversation.run.live.scope();
    const [key, outer] = [prefix + this.conversation.key(this.name), owner ? `${owner.key}/` : ""];
    // A replay does not reach the calls inside another effect.
    for (const [view, other] of this.#pass.views) {
      if (key.startsWith(other.outer) && !key.startsWith(`${other.key}/`))
        unsettle(this.#before, view.before);
      if (key.startsWith(other.outer)) this.#view.peers.set(other.key, view.before);
      if (other.key.startsWith(outer)) view.peers.set(key, this.#before);
    }
    this.#pass.views.set(this.#view, { key, outer });
  }

  readonly #warn = (path: string): void => {
    const key = `${this.tool} ${path.split(".")[0]}`;
    if (warned.size < warned.add(key).size)
      warn(
        `a replay cannot repeat what tool '${this.tool}' changed in '${path}', and would fail the run. ${ADVICE}`,
      );
  };

  readonly #tick = (): number => {
    const { entries } = this.conversation.run.live.history;
    return (this.#pass.clock = Math.max(this.#pass.clock + 1, entries.size * 10_000));
  };

  readonly #owns = (value: object): boolean =>
    !isUnrecorded(value) && (!owners.has(value) || owners.get(value) === this.#pass.id);

  readonly #claim = (value: object): boolean => {
    const owns = this.#owns(value);
    owners.set(value, owns ? this.#pass.id : undefined);
    return owns;
  };

  record<T>(call: EffectCall, tool: () => Promise<T>): Promise<T> {
    return this.#opaque.record(call.number, () => this.#patch(call, tool));
  }

  async #patch<T>({ number, signal }: EffectCall, tool: () => Promise<T>): Promise<T> {
    const { run } = this.conversation;
    const { history } = run.live;
    const pass = this.#pass;
    const own = run.live.scope().owner!.key;
    this.#ran = true;
    // Every snapshot has the map of roots and the list of contexts.
    if (this.#before.size <= 2) return tool();
    const writer = new Writer(run.live.scope(), this.#view, this.#read, this.#owns);
    for (const [other, rival] of pass.open)
      if (!own.startsWith(`${other}/`)) writer.hasRivals = rival.hasRivals = true;
    pass.open.set(own, writer);
    writer.watch();
    signal.addEventListener("abort", writer.stop);
    let returned = false;
    try {
      const result = await tool();
      returned = true;
      return result;
    } catch (error) {
      writer.stop();
      // A resume must not start this tool again, because its changes would then be made twice.
      if (writer.hasWritten && writer.hasRivals) keptErrors.add(Object(error) as object);
      throw error;
    } finally {
      writer.stop();
      pass.open.delete(own);
      const others = [...pass.views.keys()]
        .filter((each) => each !== this.#view)
        .map(({ before }) => before);
      const time = this.#tick();
      const patches =
        attempt(() => {
          const found = pass.patches.since(this.#view, time, this.#owns, others, writer.met());
          writeJson(pack([...found.values()]), false);
          return found;
        }) ?? new Map<object, Patch>([[this.#roots, UNREADABLE]]);
      for (const patch of patches.values())
        if (!patch.whole && !patch.fields.length) this.#warn(variableOf(patch));
      if (patches.size) {
        const targets = [...patches.keys()];
        const rivals: Rivals = [...pass.open]
          .filter(
            ([other, { before, hasWritten }]) =>
              hasWritten &&
              !own.startsWith(`${other}/`) &&
              targets.some((each) => before.has(each)),
          )
          .map(([other]) => [other, history.known(other).unknowns]);
        const earlier = [...pass.closing].flatMap(([latch, key]) =>
          `${own}/`.startsWith(`${key}/`) ? [] : latch,
        );
        if (returned) this.#close(signal);
        const stored = await store(run, [time, [...patches.values()], rivals]);
        await run.note(`changes-${number}`, stored);
        // These patches contain the changes of earlier tools, which a crash must then not repeat.
        if (earlier.some(({ done }) => !done)) {
          const scope = run.live.scope();
          await run.live.until(scope, ...earlier);
          // The wait must not use up the timeout of this tool, or of those around it.
          scope.restartTimeouts();
        }
      }
    }
  }

  #close(signal: AbortSignal): void {
    const { owner, running } = this.conversation.run.live.scope();
    // Its result would wait for the calls that it has left running, and those for its result.
    if (running.size || signal.aborted) return;
    const recorded = new Latch();
    const end = () => {
      this.#pass.closing.delete(recorded);
      recorded.set();
    };
    this.#pass.closing.set(recorded, owner!.key);
    signal.addEventListener("abort", end);
    owner!.ended.onDone(end);
  }

  restore(): void {
    const { conversation, name, tool } = this;
    const { run } = conversation;
    const { history } = run.live;
    this.#pass.views.delete(this.#view);
    if (!this.#ran) this.#opaque.restore(tool);
    const entry = conversation.entry(name, `changes-${conversation.entry(name)?.tries}`);
    if (this.#ran || !entry || !history.settled(conversation.entry(name)!.key)) return;
    const [time, patches, rivals] = load(run, parse(entry.result, entry.key)) as [
      number,
      Patch[],
      Rivals,
    ];
    const isShared = (value: unknown) => value === Object(value) && !this.#owns(value as object);
    const interrupted = rivals.some(([other, count]) => history.settled(other)?.unknowns !== count);
    switchTo();
    for (const patch of patches) {
      const { path } = patch;
      const variable = variableOf(patch);
      // Edited code may no longer have the variable.
      const isForeign =
        (path.length > 0 && !this.#roots.has(variable)) ||
        path.some((_, n) => isShared(locate(this.#before, path.slice(0, n + 1))));
      if (isForeign && !patch.whole) continue;
      try {
        if (interrupted && !isForeign)
          throw new PatchError("a parallel tool was interrupted after changing it");
        this.#pass.patches.apply(this.#view, time, patch);
      } catch (error) {
        if (!(error instanceof PatchError)) throw error;
        throw run.live.fail(
          new FinalFailure(
            `a replay cannot repeat what tool '${tool}' changed in '${variable}', because ${error.message}. ${ADVICE}`,
          ),
        );
      }
    }
  }
}
