// The ledger's events. client/python/tests/laws/README.md describes them.

import { createHash } from "node:crypto";
import { appendFileSync, openSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";

import { OperationFailed, type Run } from "caxton-sdk";

/** A node has only the fields that apply to its `op`. */
export interface Node {
  op: string;
  id: string;
  of: Node[];
  sdk: string;
  script: string[];
  ms: number;
  tries: number;
  times: number;
  width: number;
  name?: string;
  data?: unknown;
  look_up?: string;
  hold?: string;
  timeout?: number;
  pause?: number;
  wait_for?: number;
  next?: Node;
  pause_on_failure?: true;
  cancel?: true;
  cause?: true;
  charge?: true;
  fails?: true;
  says?: true;
  shared?: true;
  write?: true;
}

const folder = process.env.LAWS_FOLDER!;
const ledger = openSync(join(folder, "ledger"), "a");

export function write(event: string, fields: object = {}): void {
  const line = JSON.stringify({ event, ms: Date.now(), pid: process.pid, ...fields });
  writeSync(ledger, `\n${line}\n`);
}

/** Rethrows everything but a recorded failure. */
export function recorded(error: unknown): OperationFailed {
  if (error instanceof OperationFailed) return error;
  throw error;
}

/** A place in one pass of a handler. Its observer is the handler or one call of a body. */
export class Context {
  constructor(
    readonly pass: { root: Run; program: Node; number: number },
    readonly path = "",
    readonly observer = { scope: "", call: 0, digest: "", returned: false },
    readonly run = pass.root,
  ) {}

  iteration(i: number): Context {
    return new Context(this.pass, `${this.path}${i}/`, this.observer, this.run.scope(i));
  }

  /** Returns the context inside the next call of a body, which is numbered over all workers. */
  enter(scope: string, digest: string): Context {
    const counter = join(folder, `${this.pass.program.name}:${scope}`.replaceAll("/", "_"));
    appendFileSync(counter, ".");
    const call = statSync(counter).size;
    return new Context(this.pass, `${scope}/`, { scope, call, digest, returned: false });
  }

  log(event: string, fields: object): void {
    write(event, { run: this.pass.program.name, pass: this.pass.number, ...fields });
  }

  ask(id: string): string {
    this.log("ask", { key: this.path + id, scope: this.observer.scope });
    return this.observer.digest;
  }

  see(id: string, outcome: { value: unknown } | { error: unknown }, digest = ""): void {
    const { observer } = this;
    if (observer.returned) return;
    const key = this.path + id;
    const text = JSON.stringify([observer.digest, key, outcome]);
    observer.digest = createHash("sha256").update(text).digest("hex").slice(0, 8);
    this.log("see", { key, scope: observer.scope, call: observer.call, digest, ...outcome });
  }

  seeFailure(id: string, thrown: unknown, digest = ""): void {
    const failure = recorded(thrown);
    const error = [failure.name, failure.message];
    if (this.pass.program.cause) {
      for (const field of ["type", "status", "traceback", "cause"])
        error.push(String(Reflect.get(failure, field)));
    }
    this.see(id, { error }, digest);
  }
}
