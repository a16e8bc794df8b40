// Names the classes and module-level objects in a tool's changes, so that a replay finds them again.
import { attempt } from "../failure/responses.js";
import { partsOf } from "./fingerprints.js";
import type { Reach } from "./reach.js";
import { blank, isDataInstance, isFlat, locate, type Snapshot, snapshot } from "./snapshots.js";
import { isExempt } from "./unrecorded.js";
import { digest } from "./values.js";

/** In a cache or a ledger, the same path may later lead to other content. */
export type Origin = [path: unknown[], content: string];

export class Origins {
  #lasting?: Snapshot;

  constructor(
    private readonly reach: Reach,
    private readonly before: Snapshot,
    private readonly onFound: (object: object) => void,
  ) {}

  of(object: object): Origin | undefined {
    return attempt(() => {
      this.#lasting ??= snapshot(
        this.reach.lasting,
        (each) => !this.before.has(each) && !isExempt(each) && !isFlat(each),
      );
      const path = this.#lasting.get(object)?.path;
      return path && [path, digest(object, 8)];
    });
  }

  find([path, content]: Origin): object | undefined {
    const { lasting } = this.reach;
    const found = locate(
      snapshot(lasting, (each) => each === lasting),
      path,
    ) as object;
    if (attempt(() => digest(found, 8)) !== content) return undefined;
    this.onFound(found);
    return found;
  }

  /** Returns the name of its class, if public fields suffice to rebuild it. */
  classOf(object: object): string | undefined {
    if (!isDataInstance(object)) return undefined;
    const { name } = object.constructor;
    const isPublic = partsOf(object, true).every(
      ([key, value]) => /^#\d/.test(String(key)) && value === undefined,
    );
    return name && isPublic && this.#prototype(name) === Object.getPrototypeOf(object)
      ? name
      : undefined;
  }

  make(name: string): object | undefined {
    const prototype = this.#prototype(name);
    return prototype && blank(prototype);
  }

  #prototype(name: string): object | undefined {
    const [type, namesake] = [...this.reach.classes].filter(
      (each) => Reflect.get(each, "name") === name,
    );
    return type && !namesake ? (Reflect.get(type, "prototype") as object) : undefined;
  }
}
