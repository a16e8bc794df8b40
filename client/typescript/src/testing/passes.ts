import type { Item } from "../engine/journal.js";
import { kindName } from "../engine/keys.js";
import type { Operation } from "../engine/scope.js";

const SHOWN_CHARACTERS = 200;

/** Compares what the passes of one run's handler do. Each method returns a difference, if any. */
export class Passes {
  /** What earlier passes did, by key and in order. */
  readonly #actions = new Map<string, string>();
  // A plain timer or a limiter decides when these begin, so their order can differ.
  readonly #unordered = new Set<string>();
  #remaining = new Set<string>();
  #result?: string;
  /** Whether the last pass has failed or paused its run. */
  failed = false;

  start(): void {
    this.#remaining = new Set(this.#actions.keys());
  }

  began({ key, kind, origin }: Operation, item?: Item): string | undefined {
    const task = item?.child?.task ?? item?.cleanup;
    const input = task ? ` of ${task.queue} with the input ${String(task.payload)}` : "";
    const action = `began ${kindName(kind)} '${key}'${input}`;
    if (origin.lagMillis) this.#unordered.add(key);
    const expected = this.#unordered.has(key) ? key : (this.#nextOrdered() ?? key);
    const earlier = this.#actions.get(expected) ?? this.#result;
    this.#actions.set(key, action);
    this.#remaining.delete(key);
    return difference(action, earlier);
  }

  returned(result: string): string | undefined {
    const earlier = this.#actions.get(this.#nextOrdered() ?? "") ?? this.#result;
    this.#result = result;
    return difference(result, earlier);
  }

  #nextOrdered(): string | undefined {
    for (const key of this.#remaining) if (!this.#unordered.has(key)) return key;
    return undefined;
  }
}

function difference(action: string, earlier = action): string | undefined {
  if (action === earlier) return undefined;
  let same = 0;
  while (action[same] === earlier[same]) same++;
  const show = (text: string) =>
    same < SHOWN_CHARACTERS
      ? text.slice(0, 2 * SHOWN_CHARACTERS)
      : `${text.slice(0, SHOWN_CHARACTERS - 20)}...${text.slice(same - 20, same + SHOWN_CHARACTERS)}`;
  return `${show(action)}, where an earlier pass ${show(earlier)}`;
}
