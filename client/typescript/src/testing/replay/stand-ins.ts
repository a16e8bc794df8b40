import { type Entry, isPassedMarker } from "../../engine/history.js";
import type { Item } from "../../engine/journal.js";
import type { Operation } from "../../engine/scope.js";
import { OperationFailed, RetryAfter } from "../../errors.js";
import { type Init, pb } from "../../protocol/index.js";
import type { ExportedRun } from "./export.js";
import type { Pass } from "./pass.js";

const NEW_KEYS_MAX = 100;
const RESTARTS_MAX = 10;

/** A handler cannot pass a key without an outcome, so each new key gets one for the next pass. */
export class StandIns {
  /** A placeholder for each new key. */
  readonly added = new Map<string, Init<Entry>>();
  /** The recorded key that a new key appears to replace, whose entry it gets instead. */
  readonly renamed = new Map<string, string>();
  #markers: Entry[] = [];
  #restarts = 0;

  constructor(private readonly run: ExportedRun) {}

  get isFull(): boolean {
    return this.added.size === NEW_KEYS_MAX;
  }

  get entries(): Init<Entry>[] {
    const names = new Map(Array.from(this.renamed, ([key, old]) => [old, key]));
    const rename = (key: string) => names.get(key) ?? key;
    return [
      ...this.run.entries
        .filter(
          ({ key, origin }) =>
            !origin.scopeLength || ![...names.keys()].some((old) => key.startsWith(`${old}/`)),
        )
        .map((entry) => ({ ...entry, key: rename(entry.key), winner: rename(entry.winner) })),
      ...this.#markers,
      ...[...this.added.values()].filter(({ key }) => !this.renamed.has(key!)),
    ];
  }

  /** Returns whether another pass would get further than this one. */
  learn(pass: Pass): boolean {
    return this.#restart(pass) || this.#dropWrongRename(pass) || this.#add(pass);
  }

  /** The engine starts again after it has found a new version marker among concurrent branches. */
  #restart({ outcome, log }: Pass): boolean {
    if (!(outcome instanceof RetryAfter) || outcome.charged) return false;
    this.#markers = [...log.entries.values()].filter(isPassedMarker);
    return this.#restarts++ < RESTARTS_MAX;
  }

  #dropWrongRename({ begun, outcome }: Pass): boolean {
    const unusable =
      outcome instanceof Error && !(outcome instanceof OperationFailed) && [...begun.keys()].at(-1);
    const wrong = [...this.renamed].find(([key, old]) => begun.has(old) || key === unusable);
    return wrong !== undefined && this.renamed.delete(wrong[0]);
  }

  #add({ unrecorded, unreached, log }: Pass): boolean {
    const { completed, atRest, lastTurn } = this.run;
    const passed = unrecorded.filter(
      ({ origin }) => completed || (origin.turn <= lastTurn && (atRest || unreached.length)),
    );
    const rivals = ({ kind }: Operation) =>
      unreached.filter(
        (each) => each.kind === kind && !each.origin.scopeLength && !this.added.has(each.key),
      );
    const twin = (each: Operation) =>
      rivals(each).find(({ origin }) => origin.turn === each.origin.turn);
    const operation = passed.find(twin) ?? passed[0];
    if (!operation || this.isFull) return false;
    this.added.set(operation.key, placeholder(operation, log.writes.get(operation.key)));
    const old = twin(operation) ?? rivals(operation)[0];
    if (old) this.renamed.set(operation.key, old.key);
    return true;
  }
}

/** Without a number, its outcome is delivered before the recorded ones. */
function placeholder({ key, kind }: Operation, { step, question, join }: Item = {}): Init<Entry> {
  return {
    key,
    kind,
    state: pb.EffectState.DONE,
    // No replay waits for such an entry, and no version marker counts it.
    origin: { repaired: true },
    result: step?.result ?? Buffer.from("null"),
    question: { asked: question, answer: question?.choices?.[0] },
    winner: join?.keys?.[0],
  };
}
