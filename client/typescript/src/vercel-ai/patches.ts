// Describes in-place changes as data, and applies them with the identity of each object intact.
import { isSame } from "../equality.js";
import type { Origin, Origins } from "./origins.js";
import {
  differences,
  type Field,
  fieldsOf,
  isData,
  isDataInstance,
  locate,
  setField,
  type Snapshot,
  touch,
} from "./snapshots.js";
import { temporalName } from "./values.js";

/**
 * Objects that existed when the tool began have a path, which may be that of a parallel call. Those
 * that tools have made have an id. The kind of a Temporal value is the value itself.
 */
type Reference =
  | [path: unknown[], peer?: string | typeof UNSETTLED]
  | [id: string, kind: number | string | object, origin?: Origin];

/** The objects that the patches of one call can name. */
export interface View {
  before: Snapshot;
  /** The data of parallel calls by their keys, because they may pass objects to this one. */
  peers: Map<string, Snapshot>;
  origins: Origins;
}

export interface Patch {
  /** Leads to the target, or to the object that a new target was put in. */
  path: unknown[];
  target: Reference;
  /** An array among these keys and values is a reference. */
  fields: Field[];
  /** The object is new to the tool, and has no other fields. */
  whole: boolean;
}

const UNSETTLED = 0;
const KINDS: (new () => object)[] = [Array, Map, Set, Date, Object];

export class PatchError extends Error {}

const fieldIn = (fields: Map<unknown, unknown> | undefined, key: unknown) =>
  fields?.has(key) ? [fields.get(key)] : [];
const same = (a: unknown[], b?: unknown[]) => a.length === b?.length && Object.is(a[0], b[0]);

const lenderOf = (peers: View["peers"], object: object) =>
  [...peers].find(([, data]) => data.has(object) && !data.get(object)!.unsettled);

/** Moves later items into the next gap, unless a patch has placed one of them. */
function insert(list: unknown[], index: number, value: unknown[], placed: Map<unknown, unknown>) {
  let gap = index;
  for (; gap in list; gap++) if (placed.has(gap)) return false;
  list.splice(gap, 1);
  list.splice(index, 0, ...value);
  return true;
}

/** Belongs to one pass, because parallel tools may each record the same new object. */
export class Patches {
  readonly #ids = new WeakMap<object, string>();
  readonly #objects = new Map<string, object>();
  /** The module-level objects that stand for their recorded copies. */
  readonly #originals = new WeakSet<object>();
  /** The time of the latest patch that set all of an object's fields. */
  readonly #replaced = new WeakMap<object, number>();
  readonly #applied = new WeakMap<object, Map<unknown, { time: number; value: unknown[] }>>();

  /** A patch without fields stands for a change that is not plain data. New objects come first. */
  since(
    { before, peers, origins }: View,
    time: number,
    owns: (value: object) => boolean,
    rivals: Snapshot[],
    met: Map<object, unknown[]>,
  ): Map<object, Patch> {
    const patches: [object, Patch][] = [];
    const targets = new Map<object, unknown[]>();
    for (const [target, { path }] of before) if (owns(target)) targets.set(target, path);
    const lent = (object: object): Reference | undefined => {
      if (this.#ids.has(object) || !owns(object)) return undefined;
      const peer = lenderOf(peers, object);
      return peer && [peer[1].get(object)!.path, peer[0]];
    };
    // The tool may have changed an object that its data no longer leads to.
    for (const [object, home] of met)
      if (!before.has(object) && (this.#ids.has(object) || lent(object))) targets.set(object, home);
    for (const [target, home] of targets) {
      const refer = (object: object): Reference => {
        const path = before.get(object)?.path;
        if (path && !this.#ids.has(object))
          return before.get(object)!.unsettled ? (lent(object) ?? [path, UNSETTLED]) : [path];
        if (!path && !targets.has(object)) targets.set(object, home);
        const borrowed = lent(object);
        if (borrowed) return borrowed;
        if (!this.#ids.has(object)) this.#name(object, `${time}.${targets.size}`);
        const id = this.#ids.get(object)!;
        const kind = temporalName(object)
          ? object
          : (origins.classOf(object) ?? KINDS.findIndex((each) => object instanceof each));
        const origin = !path && origins.of(object);
        return origin ? [id, kind, origin] : [id, kind];
      };
      const old = before.get(target);
      const changed = differences(target, old);
      for (const seen of rivals.flatMap((rival) => rival.get(target) ?? []))
        touch(seen, target, changed);
      if (old && !changed.length) continue;
      const fits =
        !(!old && !lent(target) && isDataInstance(target) && !origins.classOf(target)) &&
        // A replay could not find a key such as a URL, which is recorded as a copy.
        !changed.some(([key]) => key === Object(key) && !fieldsOf(key) && old?.fields.has(key)) &&
        changed
          .flat()
          .every((each) => fieldsOf(each) ?? (typeof each !== "symbol" && isData(each)));
      const fields = (fits ? changed : []).map(
        (field) => field.map((each) => (fieldsOf(each) ? refer(each as object) : each)) as Field,
      );
      patches.push([target, { path: home, target: refer(target), fields, whole: fits && !old }]);
    }
    return new Map(patches.reverse());
  }

  apply(view: View, time: number, patch: Patch): void {
    if (!patch.whole && !patch.fields.length) throw new PatchError("it is not plain data");
    const target = this.#resolve(view, patch.target) as object;
    if (patch.whole && this.#originals.has(target)) return;
    if (time < (this.#replaced.get(target) ?? 0)) return;
    if (patch.whole) this.#replaced.set(target, time);
    const applied =
      this.#applied.get(target) ?? new Map<unknown, { time: number; value: unknown[] }>();
    this.#applied.set(target, applied);
    const [old, now] = [view.before.get(target)?.fields, fieldsOf(target)!];
    const fields = new Map(patch.whole ? [...now.keys()].map((key) => [key, [] as unknown[]]) : []);
    for (const field of patch.fields) {
      const [key, ...value] = field.map((each) => this.#resolve(view, each));
      fields.delete(key);
      fields.set(key, value);
    }
    // Callbacks and concurrent code make their own changes again.
    const added = [...now.keys()].filter(
      (key) => !patch.whole && !old?.has(key) && !applied.has(key),
    );
    for (const [key, field] of fields) {
      const value = field.slice(0, 1);
      const last = applied.get(key);
      if (last && last.time > time) continue;
      const index = key as number;
      const found = Array.isArray(target)
        ? Object.values(target.slice(index, index + 1))
        : fieldIn(now, key);
      if (value.length && fieldsOf(key) && added.some((each) => this.#adopt(key, each))) continue;
      if (patch.whole || [fieldIn(old, key), last?.value, value].some((each) => same(found, each)))
        setField(target, key, value, Boolean(field[1]));
      else if (found.length === value.length && this.#adopt(value[0], found[0])) continue;
      else if (!(Array.isArray(target) && !old?.has(key) && insert(target, index, value, applied)))
        throw new PatchError("other code changed the same field while the tool ran");
      applied.set(key, { time, value });
    }
  }

  /** Lets an equal object that this pass has made take the place of its recorded copy. */
  #adopt(copy: unknown, own: unknown): boolean {
    if (!isSame(copy, own)) return false;
    const id = this.#ids.get(copy as object);
    if (!id || this.#objects.get(id) === own) return true;
    this.#name(own as object, id);
    const fields = fieldsOf(own)!;
    for (const [key, value] of fieldsOf(copy)!) this.#adopt(value, fields.get(key));
    return true;
  }

  #resolve({ before, peers, origins }: View, value: unknown): unknown {
    if (!Array.isArray(value)) return value;
    const [place, kind, origin] = value as Reference;
    if (typeof place === "string") {
      if (this.#objects.has(place)) return this.#objects.get(place);
      const original = origin && origins.find(origin);
      if (original) this.#originals.add(original);
      if (typeof kind === "object") return this.#name(original ?? kind, place);
      const made =
        original ?? (typeof kind === "string" ? origins.make(kind) : new (KINDS.at(kind!)!)());
      if (!made) throw new PatchError(`the tool no longer uses the class ${kind}`);
      return this.#name(made, place);
    }
    const data = kind ? peers.get(kind as string) : before;
    const found = (data && locate(data, place)) as object;
    if (kind === UNSETTLED && (!before.get(found)?.unsettled || lenderOf(peers, found)))
      throw new PatchError("it used an object that an unfinished tool had added");
    if (!fieldsOf(found)) throw new PatchError("its structure is now different");
    return found;
  }

  #name(object: object, id: string): object {
    this.#ids.set(object, id);
    this.#objects.set(id, object);
    return object;
  }
}
