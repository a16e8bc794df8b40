import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import { mock } from "node:test";
import * as ai from "ai";
import { App, type Run } from "caxton-sdk";
import { durable, unrecorded } from "caxton-sdk/vercel-ai";
import { loop, scripted } from "../scripted-ai.js";
import { cases, gate, replay } from "../serving.js";
import { getMeter } from "./fixtures.js";

const use = (run: Run, execute: () => unknown) =>
  durable(
    run,
    ai.generateText,
  )({
    ...loop,
    model: scripted(["t"]),
    tools: { t: ai.tool({ inputSchema: ai.jsonSchema({}), execute }) },
  });

const TIERS = { gold: { discount: 10 } };
const storage = new AsyncLocalStorage<number[]>();
const sources = () => storage.getStore()!;
const sessions = new Map<string, number[]>();
const ledger = new Map<string, object[]>();

class Line {
  constructor(readonly n: number) {}
  price() {
    return this.n * 10;
  }
}

class Cart {
  lines: Line[] = [];
  add(n: number) {
    this.lines.push(new Line(n));
  }
}

cases(0, {
  async "long: a replay restores module-level references, instances and async stores"({ call }) {
    const result = await call((run) =>
      storage.run([], async () => {
        const [state, cart] = [{ tier: {} }, new Cart()];
        await use(run, () => {
          state.tier = TIERS.gold;
          cart.add(2);
          sources().push(3);
        });
        replay(run);
        return [state.tier === TIERS.gold, cart.lines[0]!.price(), sources()];
      }),
    );
    assert.deepEqual(result, [true, 20, [3]]);
  },

  async "long: a replay restores the handler's entry, but no ledger or singleton"({ server }) {
    const app = new App();
    ledger.set("ann", []);
    const f = app.task("entries", async (run, id: string) => {
      const [meter, kept] = [getMeter(), [] as object[]];
      sessions.set(id, []);
      await use(run, () => {
        sessions.get(id)!.push(meter.count());
        kept.push({ paid: 1 });
        ledger.get(id)!.push(kept[0]!);
      });
      await run.approve("go", "Continue?");
      replay(run);
      return [sessions.get(id), kept];
    });
    await server.serve(app);
    const handle = await f.submit("ann");
    const question = await handle.question();
    ledger.set("ann", [{ paid: 2 }]);
    await handle.answer(question, true);
    assert.deepEqual(await handle.result(), [[1], [{ paid: 1 }]]);
    assert.deepEqual(ledger.get("ann"), [{ paid: 2 }]);
  },

  async "long: an iterator or response matters only when used, and the first pass warns"({ call }) {
    const warn = mock.method(console, "warn", () => {});
    const outcome = (uses: boolean, replays: boolean) =>
      call(async (run) => {
        const page = { response: new Response("a"), rows: new Set([1]).values() };
        await page.response.text();
        await use(run, () => (uses ? [...page.rows] : page.response.status));
        if (replays) replay(run);
      });
    const warnings = () =>
      warn.mock.calls.filter((each) => /page.rows.*would fail/.test(each.arguments.join())).length;
    try {
      await outcome(false, true);
      await outcome(true, false);
      assert.equal(warnings(), 1);
      await assert.rejects(outcome(true, true), /page.rows/);
      assert.equal(warnings(), 1);
    } finally {
      warn.mock.restore();
    }
  },

  async "long: a replay restores a tool's Temporal values"({ call }) {
    const result = await call(async (run) => {
      const plan = { due: Temporal.ZonedDateTime.from("2027-01-01T09:00[Europe/Paris]") };
      const { steps } = await use(run, () => (plan.due = plan.due.add({ days: 3 })));
      replay(run);
      const output = steps[0]!.toolResults[0]?.output as Temporal.ZonedDateTime;
      return [plan.due.day, output.timeZoneId];
    });
    assert.deepEqual(result, [4, "Europe/Paris"]);
  },

  async "long: a replay keeps the identity and the fields of Temporal values"({ call }) {
    const result = await call(async (run) => {
      const days = ["2027-01-01", "2027-01-02"].map((day) => Temporal.PlainDate.from(day));
      const free = new Set(days);
      const load = new Map(days.map((day) => [day, 0]));
      const plan = { chosen: days[0]!, added: days[0]!, pause: new Temporal.Duration() };
      await use(run, () => {
        free.delete(days[0]!);
        load.set(days[0]!, 1);
        plan.chosen = days[1]!;
        free.add((plan.added = days[1]!.add({ days: 1 })));
        plan.pause = Temporal.Duration.from({ milliseconds: 1500 });
      });
      replay(run);
      const found = [days.indexOf(plan.chosen), free.has(plan.added), plan.pause.milliseconds];
      return [[...free].map(({ day }) => day), [...load.values()], ...found];
    });
    assert.deepEqual(result, [[2, 3], [1, 0], 1, true, 1500]);
  },

  async "long: a replay tells a tool's Temporal value from a concurrent one"({ call }) {
    const result = await call(async (run) => {
      const due: { day: Temporal.PlainDate }[] = [];
      const [pushed, finish] = [unrecorded(gate()), unrecorded(gate())];
      const other = run
        .step("other", () => pushed.opened)
        .then(() => {
          due.push({ day: Temporal.PlainDate.from("2027-05-05") });
          finish.open();
        });
      await use(run, async () => {
        due.push({ day: Temporal.PlainDate.from("2027-01-01") });
        pushed.open();
        await finish.opened;
      });
      await other;
      replay(run);
      return due.map(({ day }) => day.month);
    });
    assert.deepEqual(result, [1, 5]);
  },

  async "long: a replay notices that a URL has left a set"({ call }) {
    const removing = call(async (run) => {
      const links = new Set([new URL("a:b")]);
      await use(run, () => links.clear());
      replay(run);
    });
    await assert.rejects(removing, /links/);
  },

  async "long: a replay notices a new Temporal value and a deferred cleanup"({ call }) {
    const assigning = call(async (run) => {
      let due = Temporal.PlainDate.from("2027-01-01");
      await use(run, () => void (due = due.add({ days: 3 })));
      replay(run);
    });
    await assert.rejects(assigning, /due/);
    const deferring = call(async (run) => {
      using cleanups = new DisposableStack();
      await use(run, () => cleanups.defer(() => {}));
      replay(run);
    });
    await assert.rejects(deferring, /cleanups/);
  },

  async "long: a revoked proxy does not cost a tool its result"({ call }) {
    const result = await call(async (run) => {
      const { proxy, revoke } = Proxy.revocable({}, {});
      const drafts: object[] = [];
      const { steps } = await use(run, () => (drafts.push(proxy), revoke(), "paid"));
      return steps[0]!.toolResults[0]?.output;
    });
    assert.equal(result, "paid");
  },
});
