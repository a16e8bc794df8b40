import { test, type TestContext } from "node:test";
import { App, type Handle, RetryAfter, type Run } from "caxton-sdk";
import { type TestServer, testServer } from "caxton-sdk/testing";
import { callers } from "./callers.js";
import { until } from "./until.js";

export function gate() {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { open, opened };
}

export function replay(run: Run) {
  if (run.attempt === 1) throw new RetryAfter(0);
}

export function untilSuspended(server: TestServer, { id }: Handle, on = "") {
  return until(async () => {
    const { task } = await server.http<{ task: Record<string, string> }>("tasks/get", {
      task_id: id,
    });
    return task.state === "TASK_STATE_PENDING" && task.waits_for && task.waits_for.includes(on);
  });
}

/** Serves handlers that are defined later, so that many tests can share a worker. */
export async function serving(t: TestContext, cachedRuns: number) {
  const server = await testServer(t);
  const app = new App();
  const handlers: ((run: Run) => unknown)[] = [];
  const f = app.task("f", { backoff: 0 }, (run, index: number) =>
    callers.run(run, handlers[index]!, run),
  );
  const double = app.task("double", (_, n: number) => 2 * n);
  const worker = await server.serve(app, { cachedRuns });
  const submit = (handler: (run: Run) => unknown, attempts = 5) =>
    f.options({ attempts }).submit(handlers.push(handler) - 1);
  const call = async (...args: Parameters<typeof submit>) =>
    (await submit(...args)).result({ timeout: "30s" });
  const signal = (run: Run, name: string, payload: unknown) =>
    f.handle(run.id).signal(name, payload);
  return { server, app, worker, double, submit, call, signal, cachedRuns };
}

export function cases(
  cachedRuns: number,
  bodies: Record<string, (fixture: Awaited<ReturnType<typeof serving>>) => Promise<void>>,
) {
  test(`with ${cachedRuns} cached runs`, async (t) => {
    const fixture = await serving(t, cachedRuns);
    for (const [name, body] of Object.entries(bodies))
      await t.test(
        name,
        {
          timeout: name.startsWith("long:") ? 180_000 : 60_000,
          skip: name.startsWith("long:") && !process.env.CAXTON_LONG_TESTS,
        },
        () => body(fixture),
      );
  });
}
