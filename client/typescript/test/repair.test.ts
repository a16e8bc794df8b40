// Resuming, pausing, declared options, versions and continuations.
import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { test } from "node:test";
import {
  App,
  FinalFailure,
  type Handle,
  KeyedAgent,
  RetryAfter,
  type Run,
  RunFailed,
} from "caxton-sdk";
import { testServer } from "caxton-sdk/testing";
import { z } from "zod";
import { cases, gate, untilSuspended } from "./serving.js";
import { until } from "./until.js";

const outside = AsyncLocalStorage.snapshot();

function provider(...keys: string[]) {
  const down = new Set(keys);
  const calls: string[] = [];
  const act = (run: Run, key: string) =>
    run.effect(key, () => {
      if (down.has(key)) throw new Error(`${key} is down`);
      calls.push(key);
    });
  return { down, calls, act };
}

const result = <T>(handle: Handle<T>) => handle.result({ timeout: "30s" });
const plan = async (handle: Handle) =>
  Object.fromEntries((await handle.previewResume()).map((each) => [each.key, each.runsAgain]));

async function failed(submitted: Handle | Promise<Handle>) {
  await assert.rejects(result(await submitted), RunFailed);
  return submitted;
}

cases(1000, {
  async "a slow branch keeps its place after a resume"({ submit }) {
    const { down, act } = provider("pay");
    let permit = gate();
    const handle = await failed(
      submit(async (run) => {
        const seen: string[] = [];
        const paying = act(run, "pay").then(() => seen.push("pay"));
        paying.catch(() => outside(() => setTimeout(permit.open, 10)));
        if (!down.size) outside(() => setTimeout(permit.open, 300));
        await permit.opened;
        seen.push(await run.uuid("id").then(() => "id"));
        await paying;
        return seen;
      }),
    );
    down.clear();
    permit = gate();
    await handle.resume();
    assert.deepEqual(await result(handle), ["id", "pay"]);
  },

  async "a resume keeps the id and a handled failure"({ submit }) {
    const { down, calls, act } = provider("card", "mail");
    const handle = await failed(
      submit(async (run) => {
        await act(run, "card").catch(() => act(run, "bank"));
        await act(run, "mail");
        return run.id;
      }),
    );
    assert.deepEqual(await plan(handle), { card: false, mail: true });
    down.clear();
    assert(await handle.resume());
    assert.equal(await result(handle), handle.id);
    assert.deepEqual(
      [calls, await handle.resume(), await handle.pause()],
      [["bank", "mail"], false, false],
    );
  },

  async "a failure that was undone is retried only on request"({ submit }) {
    const { down, calls, act } = provider("ship");
    const handle = await failed(
      submit((run) =>
        act(run, "ship").catch(async (error: unknown) => {
          await act(run, "refund");
          throw error;
        }),
      ),
    );
    down.clear();
    await handle.resume();
    await (await failed(handle)).resume({ retry: ["ship"] });
    await result(handle);
    assert.deepEqual(calls, ["refund", "ship"]);
  },

  async "failures are found behind causes and an AggregateError"({ submit }) {
    const { down, act } = provider("a", "b");
    const handle = await failed(
      submit(async (run) => {
        await Promise.any([act(run, "a"), act(run, "b")]).catch(async (cause: unknown) => {
          await run.step("alert", () => 1);
          throw new FinalFailure("no provider", { cause });
        });
        return run.version("new", 1);
      }),
    );
    assert.deepEqual(await plan(handle), { a: true, b: true, alert: true });
    down.clear();
    await handle.resume();
    assert.equal(await result(handle), 1);
  },

  async "a new marker knows a payment that followed a retried failure"({ submit }) {
    for (const nested of [false, true]) {
      const { down, calls, act } = provider("quote", "ship");
      const handle = await failed(
        submit(async (run) => {
          await act(run, "quote").catch(() => {});
          const way = !down.size && (await run.version("way", 1)) ? "new" : "old";
          await (nested ? run.step(way, () => act(run, way)) : act(run, way));
          await act(run, "ship");
          return run.version("later", 1);
        }),
      );
      down.clear();
      await handle.resume({ retry: ["quote"] });
      assert.equal(await result(handle), 1);
      assert.deepEqual(calls, ["old", "quote", "ship"]);
    }
  },

  async "an answer whose note does not fit can be settled"({ submit }) {
    let calls = 0;
    const pay = (): number => {
      calls++;
      throw new DOMException("lost", "TimeoutError");
    };
    const options = { holdFor: "ops", returns: z.number() };
    const handle = await submit((run) => run.effect("pay", pay, options));
    await handle.answer(await handle.question(), "done", { note: "I checked" });
    await assert.rejects(result(handle), /caxton effect settle/);
    await handle.settle("pay", 7);
    await handle.resume();
    assert.deepEqual([await result(handle), calls], [7, 1]);
  },

  async "an effect before the first read of a failure is no reaction to it"({ submit, app }) {
    const { act } = provider();
    const handle = await failed(
      submit(async (run) => {
        const pay = await run.startEffect("pay", () => assert.fail("down"));
        const own = app.remote("f").handle(run.id);
        await run.step("slow", () => until(async () => (await own.history())[0]?.failure));
        await act(run, "mail");
        await pay.result();
      }),
    );
    assert.deepEqual(await plan(handle), { pay: true });
  },

  async "a limited batch retries its failed items"({ submit }) {
    const { down, calls, act } = provider("pay-1", "pay-5");
    const keys = Array.from({ length: 10 }, (_, index) => `pay-${index}`);
    const handle = await failed(
      submit(async (run) => {
        const [left, errors] = [keys.values(), [] as unknown[]];
        await Promise.all(
          [1, 2, 3].map(async () => {
            for (const key of left)
              await act(run, key).catch((error: unknown) => errors.push(error));
          }),
        );
        if (errors.length) throw new AggregateError(errors);
      }, 1),
    );
    down.clear();
    await handle.resume();
    await result(handle);
    assert.deepEqual(calls.sort(), keys);
  },

  async "an undo with a counted key is no item of a batch"({ submit }) {
    const { act } = provider("tool-0");
    const handle = await failed(
      submit(async (run) => {
        const tools = [act(run, "tool-0"), act(run, "tool-1"), run.signal("never")];
        await Promise.all(tools).catch(async (error: unknown) => {
          await act(run, "tool-2");
          throw error;
        });
      }, 1),
    );
    assert.deepEqual(
      (await handle.previewResume()).map((entry) => entry.runsAgain),
      [false],
    );
  },

  async "a pause finishes the call in progress and starts no other"({ submit, app, server }) {
    for (const kind of ["step", "effect"] as const) {
      const calls: unknown[] = [];
      const handle = await submit(async (run) => {
        await run.step("first", async () =>
          calls.push(await app.remote("f").handle(run.id).pause()),
        );
        await run[kind]("second", () => calls.push(kind));
      }, 1);
      await until(async () =>
        JSON.stringify(await server.http("tasks/get-queue", { name: "f" })).includes(
          '"paused_tasks":"1"',
        ),
      );
      assert.deepEqual([calls, await handle.paused()], [[true], true]);
      await handle.resume();
      await result(handle);
      assert.deepEqual([calls, await handle.paused()], [[true, kind], false]);
    }
  },

  async "a pause stops the short retries of a nested effect"({ submit, server }) {
    let tries = 0;
    let down = true;
    const handle = await submit((run) =>
      run.effect("tool", () =>
        run.effect("pay", () => {
          tries++;
          if (down) throw new RetryAfter(50, "down", { charged: false });
          return "paid";
        }),
      ),
    );
    await until(() => tries > 0);
    await handle.pause();
    await until(async () =>
      JSON.stringify(await server.http("tasks/get", { task_id: handle.id })).includes(
        "TASK_STATE_PENDING",
      ),
    );
    down = false;
    await handle.resume();
    assert.equal(await result(handle), "paid");
  },

  async "a helper that fails before it is awaited fails only its own run"({ call }) {
    const handler = (caught: boolean) => async (run: Run) => {
      const { open, opened } = gate();
      const helper = provider("a").act(run, "a").finally(open);
      await run.step("b", () => opened);
      return caught ? helper.catch(() => "caught") : helper;
    };
    await assert.rejects(call(handler(false)), /a is down/);
    assert.equal(await call(handler(true)), "caught");
  },

  async "mistakes get a clear error"({ call, app }) {
    await assert.rejects(
      call((run) => void run.continueAsNew()),
      /must return the result/,
    );
    await assert.rejects(
      call((run) => run.step("a", () => run.continueAsNew())),
      /cannot continue/,
    );
    await assert.rejects(app.client.runs.pause({}), /one or more of id/);
    for (const filter of [{ id: undefined }, { prefix: "" }, { labels: {} }])
      await assert.rejects(app.client.runs.resume({ queue: "f", ...filter }), /select all runs/);
    await assert.rejects(app.start({ version: "a b" }), /the version is 'a b'/);
    assert.throws(() => new App({ declare: true } as object), /use declareOptions/);
  },

  async "a continuation does not hide a signal that went to a losing branch"({ call, signal }) {
    await assert.rejects(
      call(async (run) => {
        const { open, opened } = gate();
        await Promise.race([run.signal("m").finally(open), run.step("fast", () => 0)]);
        await run.step("send", () => signal(run, "m", 1).then(() => opened));
        return run.continueAsNew();
      }),
      /nothing read it/,
    );
  },
});

test("children are resumed in any order, and a paused one keeps its parent waiting", async (t) => {
  const { down, calls, act } = provider();
  const app = new App();
  const pay = app.task("pay", act);
  app.task("patient", { pauseOnFailure: true }, act);
  const order = app.task("order", (run, queue: string) =>
    Promise.all(["a", "b"].map((key) => run.call(key, app.remote(queue), key))),
  );
  const lenient = app.task("lenient", (run) => run.call("p", pay, "b").catch(() => 0));
  await (await testServer(t)).serve(app);
  for (const [child, ...queues] of [
    ["pay", "order"],
    ["pay", "pay", "order"],
    ["patient", "order"],
  ]) {
    down.add("b");
    const handle = await order.submit(child!);
    await until(async () => (await plan(handle)).b);
    if (child === "pay") await failed(handle);
    else
      assert.deepEqual(
        await app.client.runs
          .previewResume({ queue: child, paused: true })
          .then((all) => all.map(({ key }) => key)),
        ["b"],
      );
    down.clear();
    for (const queue of queues)
      assert.deepEqual((await app.client.runs.resume({ queue })).rejected, {});
    await result(handle);
    assert.deepEqual(calls.splice(0).sort(), ["a", "b"]);
  }
  down.add("b");
  const handle = await lenient.submit();
  await result(handle);
  await assert.rejects(
    pay.handle((await handle.history())[0]!.childId).resume(),
    /has ended without it/,
  );
});

test("declared options apply to other callers, unless these clear them", async (t) => {
  const server = await testServer(t);
  const [app, caller] = [new App({ declareOptions: true }), new App(server.client())];
  const job = app.task("job", { orderingKey: "one" }, (run) => run.orderingKey);
  const user = new KeyedAgent(app, "user", 0);
  for (const name of ["a", "b"]) user.method(name, { fairnessKey: name }, (run) => run.fairnessKey);
  const early = await caller.remote("job").submit(undefined);
  await server.serve(app);
  assert.equal(await result(early), "one");
  assert.equal(await job.options({ orderingKey: "", delay: 0 }).call(), "");
  assert.equal(await new KeyedAgent(caller, "user", 0).remote("b").call("ann", undefined), "b");
  const { agents } = await server.http<{ agents: { instance: string }[] }>("agents/list");
  assert.deepEqual([agents.length, new Set(agents.map((each) => each.instance)).size], [2, 1]);
});

test("runs stay on their version until they are moved", async (t) => {
  const server = await testServer(t);
  const client = server.client();
  const serve = (version: string) => {
    const app = new App();
    app.task(
      "job",
      async (run) =>
        (await run.step("first", () => version)) + (await run.signal<string>("go")) + version,
    );
    return server.serve(app, { version });
  };
  const start = async () => {
    const handle = await new App(client).remote("job").submit(undefined);
    await untilSuspended(server, handle);
    return handle;
  };
  const finish = (handle: Handle) => handle.signal("go", "").then(() => result(handle));
  await serve("a");
  const [stays, moves] = [await start(), await start()];
  await serve("b");
  assert((await client.runs.move("c", { id: moves.id })).rejected[moves.id]);
  assert.equal((await client.runs.move("b", { id: moves.id })).changed, 1);
  assert.deepEqual(await Promise.all([stays, moves, await start()].map(finish)), [
    "aa",
    "ab",
    "bb",
  ]);
});

for (const cachedRuns of [0, 1000]) {
  test(
    `continuations with ${cachedRuns} cached runs`,
    { skip: !cachedRuns && !process.env.CAXTON_LONG_TESTS },
    async (t) => {
      const app = new App();
      const keys = new Set<string>();
      const agent = app.task("agent", async (run, seen: number[]) => {
        const number = await run.signal<number>("next");
        await run.effect("act", (call) => void keys.add(call.idempotencyKey));
        run.say(number < 6 ? ".".repeat(30_000) : "!");
        return number === 8 ? seen : run.continueAsNew([...seen, number]);
      });
      const racer = app.task("racer", async (run, [shape, ...seen]: string[]) => {
        const wait = (name: string) =>
          shape === "branch" ? run.signal<string>(name).then(String) : run.signal<string>(name);
        seen.push(await Promise.race([wait("a"), wait("b")]));
        if (shape === "late") await run.step("work", () => 0);
        return seen.length === 6 ? seen : run.continueAsNew([shape, ...seen]);
      });
      const count = new KeyedAgent(app, "counter", 0).method(
        "count",
        { input: z.int() },
        async (run, state, left) => {
          state.value += await run.step("add", () => left);
          return left ? run.continueAsNew(left < 0 ? "text" : left - 1) : state.value;
        },
      );
      const server = await testServer(t);
      await server.serve(app, { cachedRuns });

      await t.test("signals and output are kept", async () => {
        const handle = await agent.submit([]);
        for (let number = 0; number < 9; number++) await handle.signal("next", number);
        assert.deepEqual(await result(handle), [0, 1, 2, 3, 4, 5, 6, 7]);
        let output = "";
        for await (const { text } of handle.follow()) output += text;
        assert.deepEqual([keys.size, (await handle.history()).length, output], [9, 2, "!!!"]);
      });

      await t.test("the loser of a race swallows no signal", async () => {
        const sent = ["a1", "a2", "a3", "b1", "b2", "b3"];
        for (const shape of ["plain", "branch", "late"]) {
          const handle = await racer.submit([shape]);
          await Promise.all(sent.map((text) => handle.signal(text[0]!, text)));
          assert.deepEqual((await result(handle)).sort(), sent, shape);
        }
      });

      await t.test("a keyed agent commits its state each time", async () => {
        assert.equal(await count.call("a", 3), 6);
        await assert.rejects(count.call("a", -1), /the next input of 'counter' cannot be decoded/);
        if (cachedRuns) await server.check(count.forKey("b"), 1, { invariant: (sum) => sum === 1 });
      });
    },
  );
}
