// A handler may await zlib, crypto or an immediate between two operations. That work counts as part
// of its reaction to an outcome, so the next outcome cannot overtake it in only one of the passes.
import { now } from "../time.js";

// A loop that polls with such jobs must not hold back the outcome that it polls for.
const JOBS_MAX = 200;
const MILLIS_MAX = 5000;
const TYPES = /^(Immediate|ZLIB|FSREQ.*|FILEHANDLECLOSEREQ|(?!HTTP).*REQUEST)$/;

/** The private fields that show whether a job is in progress. Any other resource counts as done. */
export interface NativeJob {
  _destroyed?: boolean;
  buffer?: unknown;

  ondone?: (...args: unknown[]) => unknown;
}

export class NativeJobs {
  readonly #jobs = new Set<NativeJob>();
  #count = 0;
  #deadline = 0;

  add(type: string, job: NativeJob): void {
    if (!TYPES.test(type) || ++this.#count > JOBS_MAX) return;
    if (this.#count === 1) this.#deadline = now() + MILLIS_MAX;
    this.#jobs.add(job);
    // Node.js sets the fields after it has created the resource.
    queueMicrotask(() => this.#watch(job));
  }

  isBusy(): boolean {
    for (const job of this.#jobs) {
      const running = job._destroyed === false || (job.buffer ?? job.ondone ?? isFileRequest(job));
      if (running && now() < this.#deadline) return true;
      this.#jobs.delete(job);
    }
    return false;
  }

  /** Each outcome has its own allowance of jobs. */
  reset(): void {
    this.#count = 0;
  }

  #watch(job: NativeJob): void {
    const { ondone } = job;
    if (ondone)
      job.ondone = (...args) => {
        this.#jobs.delete(job);
        return ondone.apply(job, args);
      };
  }
}

function isFileRequest(job: NativeJob): boolean | undefined {
  return (process as { _getActiveRequests?: () => unknown[] })._getActiveRequests?.().includes(job);
}
