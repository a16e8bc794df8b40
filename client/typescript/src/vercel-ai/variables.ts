// Keeps callbacks from making new decisions with variables that a skipped tool had changed.
import { parse } from "../codec.js";
import { FinalFailure } from "../errors.js";
import { warn } from "../failures.js";
import { captured } from "./closures.js";
import { flatten } from "./contexts.js";
import type { Conversation } from "./conversation.js";
import { digest } from "./values.js";

const CHANGED = "variables-changed";
const ADVICE =
  "Return the value from the tool, and read it from the callback's 'steps' or 'messages' argument";

export class Variables {
  /** `stopWhen`, `prepareStep` and the approval policies. */
  readonly readers = new Set<unknown>();
  /** The tool that had changed each stale variable. */
  readonly #lost = new Map<string, string>();
  #initial?: Map<string, string>;
  #warned = false;

  constructor(private readonly conversation: Conversation) {}

  /** `record` runs at the end of the tool's effect, and `compare` after its outcome. */
  watch(name: string, tool: string) {
    const { conversation } = this;
    const before = this.#read();
    // A parallel tool may have changed a variable before this one began.
    const initial = (this.#initial ??= before);
    let skipped = true;
    const record = async () => {
      skipped = false;
      const changed = [...this.#read()].filter(([path, value]) => before.get(path) !== value);
      if (!changed[0]) return;
      if (!this.#warned)
        warn(
          `'${changed[0][0]}' changed while tool '${tool}' ran. If a replay loses that change, the run fails. ${ADVICE}`,
        );
      this.#warned = true;
      await conversation.run.step(CHANGED, () =>
        changed.map(([path, after]) => [path, after, before.get(path), initial.get(path)]),
      );
    };
    const compare = () => {
      const entry = skipped && conversation.entry(name, CHANGED);
      if (!entry) return;
      const now = this.#read();
      // A variable may outlive the pass, and a change by concurrent code happens again.
      for (const [path, after, ...earlier] of parse(entry.result, entry.key) as [
        string,
        ...unknown[],
      ][])
        if (now.get(path) === after) this.#lost.delete(path);
        else if (earlier.includes(now.get(path))) this.#lost.set(path, tool);
    };
    return { record, compare };
  }

  check(option: string, reader: unknown): void {
    for (const [path, tool] of this.#lost)
      if (captured(reader).has(path))
        throw this.conversation.run.live.fail(
          new FinalFailure(
            `${option} reads '${path}', which tool '${tool}' changed, but a replay skips recorded tools. ${ADVICE}`,
          ),
        );
  }

  #read(): Map<string, string> {
    const state = (value: unknown) =>
      digest(
        flatten(value).filter((each) => each !== Object(each)),
        8,
      );
    const all = [...this.readers].flatMap((reader) => [...captured(reader)]);
    return new Map(all.map(([path, { value }]) => [path, state(value)]));
  }
}
