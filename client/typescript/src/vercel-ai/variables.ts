// Rejects a replay that needs a variable which a skipped tool had assigned, because nothing can
// assign it from outside.
import { parse } from "../codec.js";
import { FinalFailure } from "../errors.js";
import { attempt } from "../failure/responses.js";
import { warn } from "../failures.js";
import { isContainer } from "../json.js";
import { type Captured, captured } from "./closures.js";
import type { Conversation } from "./conversation.js";
import { fingerprints } from "./fingerprints.js";
import { isUnrecorded } from "./unrecorded.js";
import { digest } from "./values.js";

const CHANGED = "variables-changed";
const ADVICE =
  "Change a field of an object instead, as in 'state.total += 1', or return the value from the tool";

const reads = (reader: unknown, name: string) =>
  [...captured(reader).keys()].some((path) => `${path}.`.startsWith(`${name}.`));

export class Variables {
  /** `stopWhen`, `prepareStep` and the approval policies. */
  readonly readers = new Set<unknown>();
  /** The tool that had changed each stale variable. */
  readonly #lost = new Map<string, string>();
  readonly #initial = new Map<string, string>();
  #warned = false;

  constructor(private readonly conversation: Conversation) {}

  /** `record` runs at the end of the tool's effect, and `compare` after its outcome. */
  watch(name: string, tool: string, own: Map<string, Captured>) {
    const { conversation } = this;
    const before = this.#read(own);
    // A parallel tool may have changed a variable before this one began.
    const initial = this.#initial;
    for (const [path, value] of before) if (!initial.has(path)) initial.set(path, value);
    let skipped = true;
    const record = async () => {
      skipped = false;
      // What cannot be read counts as changed.
      const now =
        attempt(() => [...this.#read(own)]) ??
        [...before.keys()].map((path) => [path, ""] as const);
      const changed = now.filter(([path, value]) => before.get(path) !== value);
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
      const now = this.#read(own);
      // A variable may outlive the pass, and a change by concurrent code happens again.
      for (const [path, after, ...earlier] of parse(entry.result, entry.key) as [
        string,
        ...unknown[],
      ][])
        if (now.get(path) === after) this.#lost.delete(path);
        else if (earlier.includes(now.get(path))) this.#lost.set(path, tool);
      // The handler may read it at a time that cannot be observed.
      for (const path of this.#lost.keys())
        if (own.get(path)?.assigned)
          throw conversation.run.live.fail(
            new FinalFailure(
              `tool '${tool}' assigned '${path}', but a replay skips recorded tools. ${ADVICE}`,
            ),
          );
    };
    return { record, compare };
  }

  check(option: string, reader: unknown): void {
    for (const [path, tool] of this.#lost)
      if (reads(reader, path))
        throw this.conversation.run.live.fail(
          new FinalFailure(
            `${option} reads '${path}', which tool '${tool}' changed, but a replay skips recorded tools. ${ADVICE}`,
          ),
        );
  }

  #read(variables: Map<string, Captured>): Map<string, string> {
    const state = (value: unknown) =>
      digest(
        [
          value,
          ...[...fingerprints([["", value]], (each) => !isUnrecorded(each)).values()].flatMap(
            ({ parts }) => parts.flat(),
          ),
        ].filter((each) => each !== Object(each)),
        8,
      );
    const own = [...variables];
    const restored = new Set(
      own.map(([, { root }]) => root).filter((root) => attempt(() => isContainer(root))),
    );
    const all = [
      ...own
        .filter(([path, { assigned }]) => assigned && !path.includes("."))
        .map(([path, { read }]) => [path, { value: read?.() }] as const)
        .filter(([, { value }]) => !(isUnrecorded(value) || value instanceof Promise)),
      // The tool may also reach these through code that cannot be inspected.
      ...[...this.readers]
        .flatMap((reader) => [...captured(reader)])
        .filter(([, { root, value }]) => value !== Object(value) && !restored.has(root)),
    ];
    return new Map(all.map(([path, { value }]) => [path, state(value)]));
  }
}
