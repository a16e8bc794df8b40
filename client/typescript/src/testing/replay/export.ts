// Reads the output of `caxton run export`.
import { readFile } from "node:fs/promises";
import type { Entry } from "../../engine/history.js";
import { MessageType, pb } from "../../protocol/index.js";

export const ADVICE = "Create it with 'caxton run export TASK'";

export class ExportedRun {
  readonly task: pb.Task;
  readonly entries: Entry[];
  readonly completed: boolean;
  /** A completed or suspended run has recorded every step that it waited for. */
  readonly atRest: boolean;
  /** The last turn in which the handler began something. */
  readonly lastTurn: number;

  private constructor(
    readonly summary: pb.RunSummary,
    entries: Entry[],
  ) {
    this.task = summary.task;
    this.entries = entries;
    this.completed = this.task.state === pb.TaskState.COMPLETED;
    this.atRest =
      this.completed || (this.task.state === pb.TaskState.PENDING && summary.awaited.length > 0);
    this.lastTurn = Math.max(
      1,
      ...entries.map(({ origin }) => (origin.scopeLength ? 0 : origin.turn)),
    );
    for (const entry of entries) {
      // The end of a run cancels its open waits, which the handler never saw.
      const atEnd =
        entry.cancelled && entry.endedWallMillis >= (summary.endedWallMillis || Infinity);
      if (atEnd && (!entry.outcome || entry.outcome >= this.lastTurn))
        Object.assign(entry, { state: pb.EffectState.WAITING, cancelled: false, outcome: 0 });
    }
  }

  static async read(source: string | URL | object): Promise<ExportedRun> {
    const isFile = source instanceof URL || (typeof source === "string" && !/^\s*\{/.test(source));
    const json = isFile ? await readFile(source, "utf8") : source;
    const text = typeof json === "string" ? json : JSON.stringify(json);
    // The HTTP API can use these fields, whose values would be read as empty.
    if (/"(payload|result)_(json|text)":/.test(text))
      throw new TypeError(`the values of the export must be in base64. ${ADVICE}`);
    let history;
    try {
      history = new MessageType<pb.GetRunResponse>("GetRunResponse").fromJson(JSON.parse(text));
    } catch (cause) {
      throw new TypeError(`the history is not an exported run. ${ADVICE}`, { cause });
    }
    const entries = history.entries.filter((entry) => !entry.derived);
    if (!history.run.task.id || history.nextPageToken || entries.some((entry) => entry.truncated))
      throw new TypeError(`the export does not contain a task and its whole history. ${ADVICE}`);
    if (history.run.task.payload.indexOf("caxton-encrypted:") === 0)
      throw new TypeError("the export is encrypted. Export it with CAXTON_ENCRYPTION_KEY_FILE set");
    return new ExportedRun(history.run, entries);
  }
}
