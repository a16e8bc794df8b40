import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { App, type Handle, KeyedAgent, type Run } from "caxton-sdk";
import { checkReplay, ReplayFailed } from "caxton-sdk/testing";
import { z } from "zod";
import { cases, type serving, untilSuspended } from "./serving.js";

type Code = (run: Run) => unknown;
let calls = 0;
const call = () => ++calls;
const ended = (handle: Handle) => handle.result({ timeout: "30s" }).catch(() => 0);
const inOrder =
  (...parts: Code[]) =>
  async (run: Run) => {
    for (const part of parts) await part(run);
  };
const together =
  (...parts: Code[]) =>
  (run: Run) =>
    Promise.all(parts.map((part) => part(run)));
const effect =
  (key: string, options = {}) =>
  (run: Run) =>
    run.effect(key, call, options);
const step = (key: string) => (run: Run) => run.step(key, call);
const ifNew = (code: Code) => async (run: Run) => (await run.version("v", 1)) && code(run);
const wait = (run: Run) => run.sleep("month", "3000d");

/** Records a run, checks that its own code matches, and returns a check of other code. */
async function record(
  { server, submit }: Awaited<ReturnType<typeof serving>>,
  code: Code,
  drive: (handle: Handle) => Promise<unknown> = ended,
) {
  const handle = await submit(code, 1);
  await drive(handle);
  // The CLI prints the same, but takes longer to start.
  const body = JSON.stringify({ fleet: server.fleet, task_id: handle.id });
  const response = await fetch(`http://${server.adminAddress}/v1/runs/get`, {
    method: "POST",
    body,
  });
  const history = await response.text();
  await handle.cancel();
  const expect = async (changed: Code, ...expected: string[]) => {
    const before = calls;
    const { differences } = await checkReplay(new App().task("f", changed), history).catch(
      (error: unknown) => {
        if (error instanceof ReplayFailed) return error.report;
        throw error;
      },
    );
    assert.deepEqual(
      differences.map(({ kind, key }) => `${kind} ${key}`.trim()),
      expected,
    );
    assert.equal(calls, before);
  };
  await expect(code);
  return expect;
}

cases(1000, {
  async "long: an addition at the end of a branch"(fixture) {
    const slow = (run: Run) => run.step("b", () => sleep(200));
    const expect = await record(fixture, inOrder(together(step("a"), slow), effect("pay")));
    const changed = together(inOrder(step("a"), effect("x")), slow);
    await expect(inOrder(changed, effect("pay")), "ADDED x");
  },

  async "changes to a waiting run"(fixture) {
    const [a, b] = [effect("a"), step("b")];
    const expect = await record(fixture, inOrder(a, b, wait), (handle) =>
      untilSuspended(fixture.server, handle),
    );
    await Promise.all([
      expect(inOrder(b, a, wait, effect("later"))),
      expect(inOrder(a, ifNew(effect("x")), b, wait)),
      expect(inOrder(effect("x"), a, step("y"), b, wait), "ADDED x", "ADDED y"),
      expect(inOrder(a, b, together(wait, effect("x"))), "ADDED x"),
      expect(
        inOrder((run) => run.uuid("x"), a, b, wait),
        "ADDED x",
      ),
      expect(
        inOrder((run) => run.approve("x", "Go?"), a, b, wait),
        "ADDED x",
      ),
      expect(inOrder(effect("x"), b, wait), "RENAMED x"),
      expect(inOrder(b, wait), "REMOVED a"),
      expect(inOrder(step("a"), b, wait), "CHANGED_KIND a"),
      expect(inOrder(effect("a", { returns: z.string() }), b, wait), "UNDECODABLE a"),
      expect(
        inOrder(a, () => assert.fail()),
        "FAILED",
      ),
    ]);
  },

  async "long: changes to a completed run"(fixture) {
    const code =
      ({ permits = 1, tries = 1, result = 1 }) =>
      async (run: Run) => {
        await run.approve("ok", "Pay?", { permits });
        run.say("paying");
        await run.effect("card", () => assert.fail(String(call())), { tries }).catch(() => 0);
        await run.step("outer", () => run.call("child", fixture.double, call()));
        return result;
      };
    const expect = await record(fixture, code({}), async (handle) => {
      await handle.answer(await handle.question(), true);
      await ended(handle);
    });
    await expect(code({ permits: 2 }), "CHANGED_APPROVAL ok");
    await expect(code({ tries: 2 }), "RETRIED card");
    await expect(code({ result: 2 }), "DIFFERENT_RESULT");
    await expect(inOrder(code({}), step("x")), "ADDED x");
  },

  async "changes to concurrent branches"(fixture) {
    const code = (...first: Code[]) =>
      together(inOrder(...first), inOrder(effect("c"), effect("d")));
    const [a, b] = [effect("a"), effect("b")];
    const expect = await record(fixture, code(a, b));
    await expect(code(a, effect("x")), "RENAMED x");
    await expect(code(a, step("x"), b), "ADDED x");
    await expect(code(b), "REMOVED a");
    await expect(code(ifNew(effect("x")), a, b));
  },

  async "a pool and races replay in their recorded order"(fixture) {
    const endless = (run: Run, key: string) => run.step(key, () => new Promise(call));
    await record(fixture, async (run) => {
      const [jobs, order] = [[30, 1, 20, 2, 9].values(), [] as unknown[]];
      await Promise.all(
        [1, 2].map(async (lane) => {
          for (const job of jobs)
            order.push(await run.effect(`${lane}-${job}`, () => sleep(job, call())));
        }),
      );
      order.push(
        await Promise.race([
          endless(run, "slow"),
          run.signal("never"),
          wait(run),
          step("fast")(run),
        ]),
      );
      const members = [await run.startSleep("long", "3000d"), await run.startStep("short", call)];
      order.push((await run.any("first", members)).key);
      await members[0]!.cancel();
      for (const key of ["early", "last"])
        order.push(
          await Promise.race([endless(run, key), new Promise((end) => setTimeout(end, 200, key))]),
        );
      return order;
    });
  },

  async "dead and cancelled runs, and a step in progress"(fixture) {
    const suspended = (handle: Handle) => untilSuspended(fixture.server, handle);
    await record(
      fixture,
      together(
        wait,
        inOrder(effect("a"), () => assert.fail()),
      ),
    );
    await record(fixture, inOrder(effect("a"), wait), (handle) =>
      suspended(handle).then(() => handle.cancel()),
    );
    const outer = (key: string) => (run: Run) => run.step(key, () => inOrder(call, wait)(run));
    const expect = await record(fixture, outer("a"), suspended);
    await expect(outer("x"), "ADDED x", "REMOVED a/month");
  },

  async "mistakes get a clear error"() {
    const app = new App();
    const f = app.task("f", () => new Promise(() => undefined));
    const history = { run: { task: { id: "t", queue: "f", state: "TASK_STATE_COMPLETED" } } };
    await assert.rejects(checkReplay(f, "package.json"), /does not contain a task/);
    await assert.rejects(checkReplay(f, "{ broken"), /not an exported run/);
    await assert.rejects(checkReplay(f, { ...history, next_page_token: "more" }), /whole history/);
    await assert.rejects(checkReplay(app.task("g", call), history), /a run of 'f', not of 'g'/);
    await assert.rejects(checkReplay(f, history, { timeout: 20 }), /did not end within 20 ms/);
    await assert.rejects(
      checkReplay(new KeyedAgent(app, "k", 0).method("m", call).forKey("a"), history),
      /keyed agent/,
    );
    await assert.rejects(checkReplay(f, { entries: [{ result_json: 1 }] }), /base64/);
    const typed = new App().task("f", { input: z.int() }, () => undefined);
    await assert.rejects(checkReplay(typed, history), /pass the option 'input'/);
    await checkReplay(typed, history, { input: 1 });
  },
});
