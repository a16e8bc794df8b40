// A handler may await zlib, crypto or an immediate between two operations. That work counts as part
// of its reaction to an outcome, and ends in the order in which it began, so all passes agree.
import { AsyncResource } from "node:async_hooks";
import { now } from "../time.js";
import { outside } from "./scope.js";

// A loop that polls with such jobs must not hold back the outcome that it polls for.
const POLLS_MAX = 200;
const MILLIS_MAX = 5000;
const POLLS = /^(Immediate|FSREQ.*|FILEHANDLECLOSEREQ)$/;
const COMPUTATIONS = /^(ZLIB|(?!HTTP).*REQUEST)$/;

type Callback = (...args: unknown[]) => unknown;

/** The private fields that show whether a job is in progress. Any other resource counts as done. */
export interface NativeJob {
  _destroyed?: boolean;
  buffer?: unknown;
  cb?: Callback;
  onerror?: Callback;
  ondone?: Callback;
}

export class NativeJobs {
  // A job that has ended out of turn has its callback here.
  readonly #jobs = new Map<NativeJob, (() => unknown) | undefined>();
  readonly #ended = new WeakSet<NativeJob>();
  #polls = 0;
  #deadline = 0;

  constructor(private readonly onIdle: () => void) {}

  get isBusy(): boolean {
    return this.#jobs.size > 0;
  }

  add(type: string, job: NativeJob): void {
    if (POLLS.test(type) ? ++this.#polls > POLLS_MAX : !COMPUTATIONS.test(type)) return;
    this.#deadline ||= now() + MILLIS_MAX;
    if (now() >= this.#deadline) return;
    if (this.#jobs.set(job, undefined).size === 1) outside(() => setImmediate(this.#advance));
    // Node.js sets the fields after it has created the resource.
    queueMicrotask(() => this.#watch(job));
  }

  /** Each outcome has its own allowance. */
  reset(): void {
    this.#polls = this.#deadline = 0;
  }

  #watch(job: NativeJob): void {
    const inTurn =
      (callback: Callback, last: boolean): Callback =>
      (...args) => {
        const call = () => callback.apply(job, args);
        if (last) this.#ended.add(job);
        if (!this.#jobs.has(job) || this.#jobs.keys().next().value === job) return call();
        return this.#jobs.set(job, AsyncResource.bind(call));
      };
    if (job.ondone) job.ondone = inTurn(job.ondone, true);
    if (!job.onerror || !job.cb) return;
    job.onerror = inTurn(job.onerror, true);
    job.cb = inTurn(job.cb, false);
  }

  readonly #advance = (): void => {
    for (const [job, callback] of this.#jobs) {
      if (callback) {
        this.#jobs.set(job, undefined);
        setImmediate(this.#advance);
        return void callback();
      }
      // Node.js does not report the end of every job.
      if (this.#isRunning(job) && now() < this.#deadline) return void setTimeout(this.#advance);
      this.#jobs.delete(job);
    }
    this.onIdle();
  };

  #isRunning(job: NativeJob): boolean {
    if (this.#ended.has(job)) return false;
    const { _getActiveRequests: files } = process as { _getActiveRequests?: () => unknown[] };
    return job._destroyed === false || Boolean(job.buffer ?? job.ondone ?? files?.().includes(job));
  }
}
