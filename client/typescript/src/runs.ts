import type { Client } from "./client.js";
import type { CaxtonError } from "./errors.js";
import { checkOptions } from "./options.js";
import { type Init, pb } from "./protocol/index.js";
import { type RunFilter, type RunSummary, selection, summary } from "./run-search.js";
import { refused } from "./transport/status.js";

export interface ResumeOptions {
  /** The keys of failures to retry although later calls may depend on them. */
  retry?: readonly string[];
}

export interface ChangedRuns {
  changed: number;
  /** The error for the id of each run that was left as it is. */
  rejected: Record<string, CaxtonError>;
}

export interface ErasedRuns {
  selected: number;
  /** The descendants, forks and notices besides the selected runs. */
  related: number;
  questions: number;
  /** The documents that the runs own, such as their LangGraph threads. */
  documents: number;
  /** The parents that keep an erased child's outcome, because their replay needs it. */
  keptBy: string[];
  /** The erasure is incomplete if this has entries. */
  rejected: Record<string, CaxtonError>;
  /** Set if a preview reached its counting limit, so that its counts are lower bounds. */
  truncated?: true;
}

/** What a resume does with one failure. A remark about a whole run has an empty key. */
export interface RepairedEntry {
  runId: string;
  key: string;
  kind: string;
  runsAgain: boolean;
  reason: string;
}

/** Finds or changes all runs that match a filter. Get one from `Client.runs`. */
export class Runs {
  readonly #client: Client;

  /** @internal */
  constructor(client: Client) {
    this.#client = client;
  }

  /** Lists the newest first by default, and reads further pages as the caller iterates. */
  async *find(
    filter: RunFilter = {},
    options: { newestFirst?: boolean } = {},
  ): AsyncGenerator<RunSummary> {
    checkOptions(options, ["newestFirst"]);
    const request = { filter: selection(filter, false), newestFirst: options.newestFirst ?? true };
    for await (const page of this.#client.transport.pages("ListTasks", request))
      yield* page.tasks.map(summary);
  }

  /** Lets the calls in progress finish, and holds the runs until they are resumed. */
  async pause(filter: RunFilter): Promise<ChangedRuns> {
    return this.#change({ filter: selection(filter), change: pb.TaskChange.PAUSE });
  }

  /** Continues paused and failed runs under their ids, with their failed descendants. */
  async resume(filter: RunFilter, options: ResumeOptions = {}): Promise<ChangedRuns> {
    return this.#change(resumption(filter, options));
  }

  /** Lists what `resume` would run again and which failures it would keep. */
  async previewResume(filter: RunFilter, options: ResumeOptions = {}): Promise<RepairedEntry[]> {
    const request = { ...resumption(filter, options), preview: true };
    const pages = await this.#client.transport.allPages("ChangeTasks", request);
    const entries = pages.flatMap((page) => page.tasks).flatMap(repairedEntries);
    // A child that matches the filter is also listed under its parent.
    return [...new Map(entries.map((entry) => [JSON.stringify(entry), entry])).values()];
  }

  /** Pins unfinished and dead runs to another version of their workers. */
  async move(to: string, filter: RunFilter): Promise<ChangedRuns> {
    if (typeof to !== "string") throw new TypeError("use move(version, filter)");
    return this.#change({ filter: selection(filter), change: pb.TaskChange.MOVE, version: to });
  }

  /**
   * Permanently deletes runs in any state, with their descendants and forks. No cleanup runs.
   * With `preview`, it only counts what would be erased.
   */
  async erase(filter: RunFilter, options: { preview?: boolean } = {}): Promise<ErasedRuns> {
    checkOptions(options, ["preview"]);
    const preview = options.preview ?? false;
    const request = { filter: selection(filter), change: pb.TaskChange.ERASE, preview };
    const erased: ErasedRuns = {
      selected: 0,
      related: 0,
      questions: 0,
      documents: 0,
      keptBy: [],
      rejected: {},
    };
    for await (const page of this.#client.transport.pages("ChangeTasks", request)) {
      erased.selected += preview ? page.matching : page.changed;
      erased.related += page.erasure.relatedTasks;
      erased.questions += page.erasure.questions;
      erased.documents += page.erasure.documents;
      erased.keptBy.push(...page.erasure.keptBy);
      for (const { taskId, refusal } of page.refused) erased.rejected[taskId] = refused(refusal);
      if (page.erasure.truncated) erased.truncated = true;
      // A preview's pages are empty until it has finished counting.
      if (preview && page.matching > 0) break;
    }
    return erased;
  }

  async #change(request: Init<pb.ChangeTasksRequest>): Promise<ChangedRuns> {
    let changed = 0;
    const rejected = new Map<string, CaxtonError>();
    for await (const page of this.#client.transport.pages("ChangeTasks", request)) {
      changed += page.changed;
      for (const { taskId, refusal } of page.refused) rejected.set(taskId, refused(refusal));
    }
    return { changed, rejected: Object.fromEntries(rejected) };
  }
}

function resumption(filter: RunFilter, options: ResumeOptions): Init<pb.ChangeTasksRequest> {
  checkOptions(options, ["retry"]);
  const retryKeys = [options.retry ?? []].flat();
  return { filter: selection(filter), change: pb.TaskChange.RESUME, retryKeys };
}

function repairedEntries({ id, repair }: pb.Task): RepairedEntry[] {
  const entries = repair.entries.map(({ taskId, key, kind, runsAgain, reason }) => ({
    runId: taskId,
    key,
    kind,
    runsAgain,
    reason,
  }));
  const reason = repair.rejection || (repair.truncated && "further entries are not shown");
  if (reason)
    entries.push({ runId: id, key: "", kind: "run", runsAgain: repair.truncated, reason });
  return entries;
}
