import assert from "node:assert/strict";
import * as ai from "ai";
import { App } from "caxton-sdk";
import { durable } from "caxton-sdk/vercel-ai";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { cases, gate, replay } from "../serving.js";
import { until } from "../until.js";
import { generate, io, never, wrap } from "./fixtures.js";

const use = (tool: ai.Tool, calls = 1, more = {}) =>
  generate({
    ...loop,
    model: scripted(Array<string>(calls).fill("t")),
    tools: { t: tool },
    ...more,
  });

class Cart {
  items: number[] = [];
  model = scripted();
  add = (n: number) => this.items.push(n);
}

cases(0, {
  async "long: generated changes keep the identity of objects in a replay"({ call }) {
    for (let seed = 1; seed <= 40; seed++) {
      const seen: string[] = [];
      await call(async (run) => {
        const items = [{ n: 0 }, { n: 1 }];
        const state = { items, open: new Set(items), notes: new Map(), current: items[0]!, seed };
        const change = action(async () => {
          for (let round = 0; round < 6; round++) {
            state.seed = (state.seed * 48_271) % 2_147_483_647;
            const item = state.items[state.seed % state.items.length]!;
            const kind = (state.seed >> 8) % 8;
            if (kind === 0) state.items.push((state.current = { n: round }));
            else if (kind === 1) state.open.delete(item);
            else if (kind === 2) state.open.add(state.current);
            else if (kind === 3) state.notes.set(item, [state.current]);
            else if (kind === 4) state.items = state.items.toReversed();
            else if (kind === 5) state.current.n++;
            else await io();
          }
        });
        await use(change, 3);
        await use(change);
        const indexOf = (item: { n: number }) => state.items.indexOf(item);
        const { open, ...rest } = state;
        seen.push(
          JSON.stringify([
            rest,
            indexOf(rest.current),
            [...open].map(indexOf),
            [...rest.notes].flat(2).map(indexOf),
          ]),
        );
        replay(run);
      });
      assert.equal(seen[1], seen[0], `seed ${seed}`);
    }
  },

  async "long: helpers may capture variables with the same name"({ call }) {
    const result = await call(async (run) => {
      const collector = () => {
        const items: number[] = [];
        return [(n: number) => items.push(n), items] as const;
      };
      const [[addOdd, odd], [addEven, even]] = [collector(), collector()];
      await use(
        action(({ n }) => (n % 2 ? addOdd(n) : addEven(n))),
        2,
      );
      replay(run);
      return [odd, even];
    });
    assert.deepEqual(result, [[1], [0]]);
  },

  async "long: tools and callbacks may append to one list"({ call }) {
    const seen: unknown[] = [];
    await call(async (run) => {
      const log: unknown[] = [];
      const tool = action(async ({ n }) => log.push(n && (await io()).length + n));
      await use(tool, 4, { onToolExecutionEnd: () => log.push({ ended: true }) });
      seen.push(log);
      replay(run);
    });
    assert.deepEqual(seen[1], seen[0]);
  },

  async "long: a callback's changes are not those of a tool that reads the same object"({ call }) {
    const result = await call(async (run) => {
      const state = { file: 1, times: [] as number[], total: 0 };
      const tool = action(async ({ n }) => {
        await until(() => state.file > n);
      });
      const onToolExecutionEnd = () =>
        state.times.push((state.total += performance.now()), state.file++);
      await use(tool, 3, { onToolExecutionEnd });
      replay(run);
      return state.times.length;
    });
    assert.equal(result, 6);
  },

  async "long: a tool may append after an earlier one and finish before it"({ call }) {
    const [started, ended] = [gate(), gate()];
    const result = await call(async (run) => {
      const sources: string[] = [];
      const slow = use(action(() => (sources.push("a"), started.open(), ended.opened)));
      await run.step("started", () => started.opened);
      sources.push("between");
      await use(
        action(() => sources.push("b")),
        1,
        { prompt: "other" },
      );
      ended.open();
      await slow;
      replay(run);
      return sources;
    });
    assert.deepEqual(result, ["a", "between", "b"]);
  },

  async "long: a kill matters only if the interrupted tool had changed shared data"({ server }) {
    for (const early of [false, true]) {
      let hangs = true;
      const recorded = gate();
      const app = new App();
      const f = app.task(`killed-${early}`, async (run) => {
        const cart = new Cart();
        const t = action(async ({ n }) => {
          if (early) cart.add(9);
          await io();
          if (n && hangs) await never();
          cart.add(n);
        });
        await durable(
          run,
          ai.generateText,
        )({
          ...loop,
          model: scripted(["t", "t"]),
          tools: { t },
          onToolExecutionEnd: recorded.open,
        });
        return cart.items;
      });
      const worker = await server.serve(app, { grace: 0 });
      const handle = await f.submit(undefined);
      await recorded.opened;
      await worker.stop();
      hangs = false;
      await server.serve(app);
      if (early) await assert.rejects(handle.result(), /interrupted after changing/);
      else assert.deepEqual(await handle.result(), [0, 1]);
    }
  },

  async "long: a resume does not repeat a change that a parallel tool has recorded"({ submit }) {
    let broken = true;
    const outage = () => broken && Promise.reject(httpError(401));
    const handle = await submit(async () => {
      const started: number[] = [];
      const tool = action(async ({ n }) => {
        started.push(n);
        await generate({ ...loop, model: scripted([], () => n && outage()) });
      });
      await use(tool, 2, { model: scripted(["t", "t"], ({ prompt }) => prompt[1] && outage()) });
      return started;
    }, 1);
    await assert.rejects(handle.result(), /scripted/);
    broken = false;
    await handle.resume();
    assert.deepEqual(await handle.result(), [0, 1]);
  },

  async "long: a tool may reach one object by two names"({ call }) {
    const result = await call(async (run) => {
      const user = { id: 7, notes: [] as number[] };
      const session = { user };
      await use(action(() => session.user.notes.push(user.id)));
      replay(run);
      return user.notes;
    });
    assert.deepEqual(result, [7]);
  },

  async "long: a tool may call the functions in a list or in its context"({ call }) {
    const result = await call(async (run) => {
      const [listed, passed]: [number[], number[]] = [[], []];
      const hooks = [() => listed.push(1)];
      const execute = (_: unknown, { context }: { context: { add(): void } }) => {
        hooks.forEach((hook) => hook());
        context.add();
      };
      await use(action(never, { execute }), 1, {
        toolsContext: { t: { add: () => passed.push(2) } },
      });
      replay(run);
      return [listed, passed];
    });
    assert.deepEqual(result, [[1], [2]]);
  },

  async "long: a replay repeats what a tool changed before its timeout"({ call }) {
    const result = await call(async (run) => {
      const tried: number[] = [];
      await wrap(ai.generateText, { toolOptions: { timeout: 50 } })({
        ...loop,
        model: scripted(["t"]),
        tools: { t: action(() => (tried.push(7), never())) },
      });
      replay(run);
      return tried;
    });
    assert.deepEqual(result, [7]);
  },

  async "long: data that outlives runs is not recorded"({ server }) {
    const auth = { token: "old" };
    const tools = { t: action(() => void (auth.token = "secret")) };
    const app = new App();
    const f = app.task("lasting", async (run) => {
      await durable(run, ai.generateText)({ ...loop, model: scripted(["t"]), tools });
    });
    await server.serve(app);
    const handle = await f.submit(undefined);
    await handle.result();
    assert.equal(auth.token, "secret");
    const history = (await handle.history()).map(({ key }) => key).join();
    assert.match(history, /model-2/);
    assert.doesNotMatch(history, /changes/);
  },
});
