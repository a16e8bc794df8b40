// Ordinary promise code behaves the same with and without replays.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FinalFailure, RetryAfter, type Run, type StepFailed } from "caxton-sdk";
import { z } from "zod";
import { cases, gate, untilSuspended } from "./serving.js";

function replay(run: Run, times = 1) {
  if (run.attempt <= times) throw new RetryAfter(0);
}

for (const size of [0, 1000])
  cases(size, {
    async "each person found is paid once"({ submit }) {
      const paid: string[] = [];
      const bob = gate();
      const returns = z.string().refine(() => sleep(1, true));
      const handle = await submit(async (run) => {
        const found: string[] = [];
        const one = async (name: string) => {
          if (name === "bob") await sleep(20);
          const find = () => (name === "ann" ? bob.opened.then(() => name) : name);
          found.push(await run.step(`${name}@é`, find, { returns }));
          bob.open();
        };
        await Promise.all([one("ann"), one("bob")]);
        for (const [i, name] of found.entries()) {
          await run.scope(i).effect("pay", () => paid.push(name));
          await run.scope(i).sleep("pause", 20);
        }
        return found.join();
      });
      assert.deepEqual([await handle.result(), paid.join()], ["bob,ann", "bob,ann"]);
      assert((await handle.history()).some(({ key }) => key === "bob:40:c3:a9"));
    },

    async "only a cached run continues without a replay"({ call, cachedRuns }) {
      let passes = 0;
      await call((run) => run.sleep("nap", 20 * ++passes));
      assert.equal(passes, cachedRuns ? 1 : 2);
    },

    async "a branch behind a shared limiter continues"({ server, submit, signal }) {
      const limiter = gate();
      const handle = await submit(async (run) => {
        const request = () => run.effect("send", () => signal(run, "reply", "pong"));
        return (await Promise.all([run.signal("reply"), limiter.opened.then(request)]))[0];
      });
      await untilSuspended(server, handle);
      limiter.open();
      assert.equal(await handle.result(), "pong");
    },

    async "a handler that an unwinding does not reach holds nothing"({ call, double }) {
      assert.equal(
        await call((run) => new Promise((ok) => void run.call("c", double, 2).then(ok))),
        4,
      );
    },

    async "a plain timeout holds in a replay and consumes no signal"({ call, signal }) {
      const slow = gate();
      const result = await call(async (run) => {
        const late = [
          await Promise.race([run.signal("x"), sleep(100, "x")]),
          await Promise.race([run.step("s", () => slow.opened), sleep(20, "s")]),
        ];
        await run.step("send", () => signal(run, "x", 7));
        slow.open();
        replay(run);
        return [...late, await run.signal("again", { name: "x" })];
      });
      assert.deepEqual(result, ["x", "s", 7]);
    },

    async "a plain timer also wins the replay if no operation follows it"({ call }) {
      const slow = gate();
      const winner = await call(async (run) => {
        const step = run.step("s", () => slow.opened);
        const winner = await Promise.race([step, sleep(20, "timer")]);
        slow.open();
        await step;
        replay(run);
        return winner;
      });
      assert.equal(winner, "timer");
    },

    async "a loop of races loses no signal, and keeps its listener"({ call, signal }) {
      const result = await call(async (run) => {
        const seen = [];
        const stop = run.signal("stop");
        for (let i = 0; i < 4; i++) {
          const turn = run.scope(i);
          seen.push(await Promise.race([stop, turn.signal("m"), turn.sleep("tick", i ? "1d" : 1)]));
          await turn.step("work", () => signal(run, i < 2 ? "m" : "stop", i));
        }
        replay(run);
        return seen;
      });
      assert.deepEqual(result, [undefined, 0, 1, 2]);
    },

    async "a signal that arrives just after the winner is given back"({ call, signal }) {
      const result = await call(async (run) => {
        const returns = z.number().refine(() => signal(run, "m", run.attempt));
        await Promise.race([
          run.signal("m"),
          run.signal("go", { returns }),
          run.step("send", () => signal(run, "go", 0)).then(() => gate().opened),
        ]);
        return run.signal("next", { name: "m" });
      });
      assert.equal(result, 1);
    },

    async "a losing branch that swallows a signal fails the run"({ call, signal }) {
      const swallowing = call(async (run) => {
        await Promise.race([
          run.signal("m").then((message) => ({ message })),
          run.sleep("tick", 1),
        ]);
        await run.step("work", () => signal(run, "m", 1));
        await run.sleep("rest", 20);
        await run.signal("next", { name: "m" });
      });
      await assert.rejects(swallowing, /'m' received signal 'm' after its branch had lost a race/);
    },

    async "prepared waits and a pool of consumers get every signal"({ call, signal }) {
      const result = await call(async (run) => {
        const next = (key: string) => run.signal(key, { name: "m" });
        const first = next("first");
        await run.now("now");
        const second = next("second");
        for (let i = 0; i < 6; i++) await run.step(`send-${i}`, () => signal(run, "m", i));
        const seen = [await first, await second];
        const consume = async (id: string) => {
          for (const i of "12") seen.push(await next(id + i));
        };
        await Promise.all([consume("a"), consume("b")]);
        return seen.join("");
      });
      assert.equal(result, "012345");
    },

    async "parallel branches of a new run get the current version"({ call }) {
      const branch = async (run: Run) => {
        await run.step("s", () => 0);
        await run.sleep("nap", 20);
        return run.version("v", 1);
      };
      assert.deepEqual(
        await call((run) => Promise.all([0, 1, 2].map((i) => branch(run.scope(i))))),
        [1, 1, 1],
      );
    },

    async "changed code skips old operations and gets version 0"({ call }) {
      const result = await call(async (run) => {
        const version = await (run.attempt === 1 ? run.step("old", () => 9) : run.version("v", 1));
        const kept = await run.step("kept", () => run.attempt);
        replay(run, 2);
        return [version, kept];
      });
      assert.deepEqual(result, [0, 1]);
    },

    async "a budget wait leaves other branches running"({ server, call }) {
      await server.http("budgets/put", { limit: { key: "acme", unit: "tokens", amount: 10_000 } });
      const charges = [{ budget: "acme", unit: "tokens", amount: 4000 }];
      const paid = Array.from({ length: 8 }, gate);
      let starts = 0;
      await call((run) =>
        Promise.all([
          run.step("slow", () =>
            Promise.all([Promise.resolve(++starts), ...paid.map(({ opened }) => opened)]),
          ),
          ...paid.map(({ open }, i) =>
            run.effect(
              `e${i}`,
              ({ spent }) => {
                for (const amount of [300, 20]) spent("acme", "tokens", amount);
                open();
                return i;
              },
              { charges },
            ),
          ),
        ]),
      );
      assert.equal(starts, 1);
      assert.match(JSON.stringify(await server.http("budgets/list")), /"spent":"2560"/);
    },

    async "a failure that is awaited late is built from its record"({ call }) {
      const warnings = mock.method(console, "warn").mock;
      const result = await call(async (run) => {
        const broken = () =>
          Promise.reject(Object.assign(new RangeError("price"), { status: 402 }));
        const helper = (async () => run.step("broken", broken, { tries: 1 }))();
        await run.sleep("nap", 50);
        const { type, status, cause, traceback } = await helper.catch((error: StepFailed) => error);
        return [type, status, cause instanceof RangeError, traceback.includes("broken")];
      });
      assert.deepEqual(result, ["RangeError", 402, true, true]);
      warnings.restore();
      assert.doesNotMatch(
        warnings.calls.map((each) => String(each.arguments)).join(),
        /did not await/,
      );
    },

    async "branches that nothing awaits still make their calls"({ call }) {
      const sent: number[] = [];
      const send = async (run: Run, n: number) => {
        await run.step("load", () => n || Promise.reject(new FinalFailure("zero")));
        await run.effect("send", () => sent.push(n));
      };
      await call((run) => [1, 2].forEach((n) => void send(run.scope(n), n)));
      assert.deepEqual(sent.sort(), [1, 2]);
      await assert.rejects(
        call((run) => void send(run, 0)),
        /zero/,
      );
    },

    async "streamed text survives waits and the retry of a sibling"({ submit }) {
      const drafted = gate();
      let tries = 0;
      const handle = await submit(async (run) => {
        const flaky = async () => {
          run.say(tries++ ? " Again." : "Oops.");
          await drafted.opened;
          assert(tries > 1);
        };
        const draft = () => {
          run.say("Draft.");
          drafted.open();
          return { content: "Draft." };
        };
        run.say("> ");
        await Promise.all([
          run.step("flaky", flaky, { backoff: 0 }),
          run.effect("draft", draft, { says: true }),
        ]);
        await run.sleep("nap", 20);
        run.say(" Sent.");
        await run.sleep("again", 20);
      });
      let text = "";
      for await (const part of handle.follow()) text = (part.replaces ? "" : text) + part.text;
      assert.equal(text, "> Draft. Again. Sent.");
    },
  });
