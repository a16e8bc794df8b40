import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { inspect } from "node:util";
import * as ai from "ai";
import { App, KeyedAgent } from "caxton-sdk";
import { unrecorded } from "caxton-sdk/vercel-ai";
import { callers } from "../callers.js";
import { action, loop, scripted } from "../scripted-ai.js";
import { cases, replay } from "../serving.js";
import { generate, io } from "./fixtures.js";

const use = (execute: (input: { n: number }) => unknown) =>
  generate({ ...loop, model: scripted(["t", "t"]), tools: { t: action(execute) } });

const hidden = Symbol();

const strict = <T extends object>(target: T) =>
  new Proxy(target, {
    get: (_, key) => (key in target ? Reflect.get(target, key) : assert.fail("unknown field")),
  });

class Counter {
  #count = 0;
  add() {
    return ++this.#count;
  }
  read() {
    return this.#count;
  }
}

class Bot {
  notes: number[] = [];
  constructor(readonly counter?: Counter) {}
  note() {
    this.notes.push(1);
  }
  ask(method: "add" | "read") {
    return use(async () => (await io(), this.counter![method]()));
  }
}

const subject =
  <T>(make: () => T, read: (it: T) => unknown, write: (it: T) => unknown) =>
  (writes: boolean) => {
    const held = make();
    return use(() => void (writes ? write : read)(held));
  };

cases(0, {
  async "parallel tools may read a keyed agent's state, but not change it"({ server }) {
    const app = new App();
    const user = new KeyedAgent(app, "user", { turns: 0 });
    const chat = user.method("chat", { backoff: 0 }, async (run, state, writes: boolean) => {
      await callers.run(run, use, () => (writes ? state.value.turns++ : state.value.turns));
      replay(run);
      return ++state.value.turns;
    });
    await server.serve(app, { cachedRuns: 0 });
    assert.equal(await chat.call("ann", false), 1);
    await assert.rejects(chat.call("ann", true), /state cannot be changed inside a step/);
  },

  async "a tool may capture a pending result, and a weak map of a dense graph"({ call }) {
    const result = await call(async (run) => {
      const pending = await run.startSleep("later", 1);
      const nodes = Array.from({ length: 30 }, () => ({ peers: [] as object[] }));
      for (const node of nodes) node.peers = nodes.map((peer) => peer);
      const links = new WeakMap(nodes.map((node) => [node, node.peers]));
      await use(async () => (await io(), [pending.key, links.has(nodes[0]!)]));
      replay(run);
      return 1;
    });
    assert.equal(result, 1);
  },

  async "a tool may read a weak map of promises, whatever the order of its entries"({ call }) {
    const result = await call(async (run) => {
      const shared = {};
      const orders = Array.from({ length: 30 }, (_, id) => ({ id }));
      const users = new WeakMap<object, unknown>(
        orders.map((order) => [order, Promise.resolve([...Array<0>(order.id), shared])]),
      );
      await use(async () => {
        await io();
        const scratch = Array.from({ length: 200 }, () => ({}));
        for (const key of scratch) users.set(key, 0);
        for (const key of scratch) users.delete(key);
        return users.get(orders[0]!);
      });
      replay(run);
      return orders.length;
    });
    assert.equal(result, 30);
  },

  async "a tool runs although it captures a revoked proxy"({ call }) {
    const ran = await call(async () => {
      const { proxy, revoke } = Proxy.revocable({}, {});
      revoke();
      const [drafts, counts] = [[proxy], [] as number[]];
      await use(() => counts.push(drafts.length));
      return counts;
    });
    assert.deepEqual(ran, [1, 1]);
  },

  async "long: a replay does not lose a change to a pending result"({ call }) {
    const changed = call(async (run) => {
      const pending = await run.startStep("list", () => [1]);
      await pending.result();
      await use(async () => (await pending.result()).push(2));
      replay(run);
    });
    await assert.rejects(changed, /change to 'pending'/);
  },

  async "long: a replay fails only if a tool has changed hidden state"({ call }) {
    for (const ask of [
      subject(
        () => new Counter(),
        (it) => it.read(),
        (it) => it.add(),
      ),
      subject(
        () => new URL("http://localhost"),
        (it) => it.searchParams,
        (it) => it.searchParams.set("a", "b"),
      ),
      subject(
        () => new Headers(),
        (it) => [...it],
        (it) => it.set("a", "b"),
      ),
      subject(
        () => ({ bytes: new Float32Array(1) }),
        (it) => it.bytes[0],
        (it) => it.bytes.fill(1),
      ),
      subject(
        () => ({ seen: new WeakSet() }),
        (it) => it.seen.has(it),
        (it) => it.seen.add(it),
      ),
      subject(
        () => ({ notes: new WeakMap([[Counter, { inner: { counts: [0] } }]]) }),
        (it) => it.notes.get(Counter),
        (it) => it.notes.get(Counter)!.inner.counts.push(1),
      ),
      subject(
        () => new WeakMap([[Counter, { from: { cents: 5 }, to: { cents: 0 } }]]),
        (it) => it.get(Counter),
        (it) => Object.assign(it.get(Counter)!, { from: { cents: 0 }, to: { cents: 5 } }),
      ),
      subject(
        () => new WeakMap([Counter, Bot].map((key, cents) => [key, { wallet: { cents } }])),
        (it) => it.get(Bot),
        (it) => ([it.get(Counter)!.wallet.cents, it.get(Bot)!.wallet.cents] = [1, 0]),
      ),
      subject(
        () => new WeakMap([[Counter, Promise.resolve({ counts: [0] })]]),
        (it) => it.get(Counter),
        (it) => it.get(Counter)!.then(({ counts }) => counts.push(1)),
      ),
      subject(
        () => Object.assign(new WeakMap(), { log: [0] }),
        (it) => it.log,
        (it) => it.log.push(1),
      ),
      subject(
        () => new WeakMap([[Counter, { [hidden]: [0], [inspect.custom]: () => "Account" }]]),
        (it) => it.get(Counter),
        (it) => it.get(Counter)![hidden].push(1),
      ),
      subject(
        () => new WeakMap([[Counter, new Request("http://localhost", { headers: { a: "b" } })]]),
        (it) => [...it.get(Counter)!.headers],
        (it) => it.get(Counter)!.headers.set("a", "c"),
      ),
      subject(
        () =>
          new WeakMap([[Counter, new Request("http://localhost", { method: "PUT", body: "" })]]),
        (it) => it.get(Counter)!.method,
        (it) => it.get(Counter)!.text().catch(String),
      ),
      subject(
        () => new WeakMap([[Counter, Object.assign(Promise.resolve(), { log: [0] })]]),
        (it) => it.get(Counter)!.log,
        (it) => it.get(Counter)!.log.push(1),
      ),
      subject(
        () => new WeakMap([[Counter, strict({ count: 0 })]]),
        (it) => it.get(Counter)!.count,
        (it) => it.get(Counter)!.count++,
      ),
      subject(
        () => new WeakMap([[Counter, new AbortController()]]),
        (it) => it.get(Counter),
        (it) => it.get(Counter)!.abort(),
      ),
      subject(
        () => new WeakMap([[Counter, { signal: new AbortController().signal }]]),
        (it) => new Request("http://localhost", it.get(Counter)),
        (it) => (it.get(Counter)!.signal = AbortSignal.abort()),
      ),
      subject(
        () => new WeakMap([[Counter, Object.defineProperty(new Headers(), "log", { value: [0] })]]),
        (it) => [...it.get(Counter)!],
        (it) => (Reflect.get(it.get(Counter)!, "log") as number[]).push(1),
      ),
      (writes: boolean) => new Bot(new Counter()).ask(writes ? "add" : "read"),
    ]) {
      const outcome = (writes: boolean) =>
        call(async (run) => {
          await ask(writes);
          replay(run);
        });
      await outcome(false);
      await assert.rejects(
        outcome(true),
        /tool 't', and cannot repeat its change to '(held|this.counter)/,
      );
    }
  },

  async "long: a replay loses neither a settled promise nor a destructured value"({ call }) {
    const settled = call(async (run) => {
      let finish: (value: unknown) => void;
      const finished = new Promise((resolve) => (finish = resolve));
      await use(() => finish(1));
      replay(run);
      return finished;
    });
    await assert.rejects(settled, /change to 'finish'/);
    const assigned = call(async (run) => {
      let first = 0;
      await use(() => ([first] = [7]));
      replay(run);
      return first;
    });
    await assert.rejects(assigned, /assigned 'first'/);
  },

  async "long: a resume with unrecorded() repeats no call"({ submit }) {
    let [fixed, paid] = [false, 0];
    const pay = unrecorded(() => paid++);
    const handle = await submit(async (run) => {
      const services = { cache: fixed ? unrecorded(new Counter()) : new Counter() };
      await use(() => pay() + services.cache.add());
      if (!fixed) replay(run);
    });
    await assert.rejects(handle.result(), /'services.cache'.*unrecorded/);
    fixed = true;
    await handle.resume();
    await handle.result();
    assert.equal(paid, 2);
  },

  async "long: a replay restores bound objects, the data of listeners and aborts"({ call }) {
    const result = await call(async (run) => {
      const [bot, controller, heard] = [new Bot(), new AbortController(), [] as number[]];
      const events = new EventEmitter().on("found", () => heard.push(2));
      await use(bot.note.bind(bot));
      await use(() => events.emit("found"));
      await use(() => controller.abort("enough"));
      replay(run);
      return [bot.notes, heard, String(controller.signal.reason)];
    });
    assert.deepEqual(result, [[1, 1], [2, 2], "enough"]);
  },

  async "long: a replay writes to a UI message stream in the same order"({ call }) {
    const seen: unknown[][] = [];
    await call(async (run) => {
      const parts = [];
      for await (const part of ai.createUIMessageStream({
        async execute({ writer }) {
          await use(async ({ n }) => {
            writer.write({ type: "data-begun", data: n });
            await io();
            writer.write({ type: "data-ended", data: n });
          });
        },
      }))
        parts.push(part);
      seen.push(parts);
      replay(run);
    });
    assert.deepEqual([seen[1], seen[1]!.length], [seen[0], 4]);
  },
});
