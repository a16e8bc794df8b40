// A resume repeats the tools whose errors no model has seen, unless the handler has acted on them.
import assert from "node:assert/strict";
import type { ToolSet } from "ai";
import { App, EffectUnknown, RetryAfter } from "caxton-sdk";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { cases } from "../serving.js";
import { generate, stream } from "./fixtures.js";

let down = true;
const paid: string[] = [];
const pay = action(() => (down ? Promise.reject(httpError(503)) : (paid.push("pay"), "paid")));

async function ask(tools: ToolSet): Promise<string> {
  const model = scripted(
    Object.keys(tools),
    ({ prompt }) => down && prompt[1] && Promise.reject(httpError(401)),
  );
  return (await generate({ ...loop, model, tools })).text;
}

cases(0, {
  async "a resume continues a tool's child, whose doubt no model sees"({ submit, server }) {
    const app = new App();
    const child = app.task("child", { attempts: 1 }, (run, lost: boolean) =>
      run.effect("pay", () => {
        if (down) throw lost ? new EffectUnknown("lost") : httpError(503);
        return (paid.push("pay"), "paid");
      }),
    );
    await server.serve(app);
    for (const shape of ["outage", "lost", "started"]) {
      [down, paid.length] = [true, 0];
      const handle = await submit(async (run) => {
        const started = shape === "started" ? await run.start("child", child, true) : undefined;
        const tool = action(() => started?.result() ?? run.call("child", child, shape === "lost"));
        return ask({ tool });
      }, 1);
      await assert.rejects(
        handle.result(),
        shape === "outage" ? /scripted/ : /with an unknown outcome/,
      );
      down = false;
      await handle.resume(shape === "started" ? { retry: ["child"] } : {});
      assert.deepEqual([await handle.result(), paid], ["text:paid", ["pay"]], shape);
    }
  },

  async "a resume repeats a tool whose own operation met an outage"({ submit }) {
    for (const shape of ["effect", "step", "wrapped", "fallback", "group"]) {
      [down, paid.length] = [true, 0];
      const send = (key: string) => () =>
        down ? Promise.reject(Object.assign(new Error(), { status: 503 })) : paid.push(key);
      const handle = await submit((run) => {
        const tool = action(async () => {
          await run.effect("deposit", () => paid.push("deposit"));
          if (shape === "group") {
            const all = await Promise.allSettled(
              ["a", "b"].map((key) => run.effect(key, send("card"), { tries: 1 })),
            );
            const errors = all.flatMap((each) =>
              each.status === "rejected" ? [each.reason as unknown] : [],
            );
            if (errors.length) throw new AggregateError(errors);
            return "paid";
          }
          try {
            await run[shape === "step" ? "step" : "effect"]("card", send("card"), { tries: 1 });
          } catch (cause) {
            if (shape !== "fallback")
              throw shape === "wrapped" ? new Error("unpaid", { cause }) : cause;
            await run.effect("bank", send("bank"), { tries: 1 });
          }
          return "paid";
        });
        return ask({ tool });
      }, 1);
      for (const stillDown of [true, false]) {
        await assert.rejects(handle.result(), /scripted/);
        down = stillDown;
        await handle.resume();
      }
      assert.equal(await handle.result(), "text:paid", shape);
      assert.deepEqual(paid, [
        "deposit",
        shape === "fallback" ? "bank" : "card",
        ...(shape === "group" ? ["card"] : []),
      ]);
    }
  },

  async "a resume repeats a failed tool unless its conversation has returned"({ submit }) {
    for (const returns of [false, true]) {
      [down, paid.length] = [true, 0];
      const handle = await submit(async () => {
        let reach!: () => void;
        const reached = new Promise<void>((resolve) => (reach = resolve));
        const slow = async () => {
          reach();
          if (down) await new Promise(() => {});
        };
        const settings = { ...loop, model: scripted(["pay"]), tools: { pay } };
        const asked = generate(
          returns ? { ...settings, stopWhen: () => true } : { ...settings, onStepFinish: slow },
        );
        const other = (returns ? asked : reached).then(() => {
          if (down) throw httpError(503);
        });
        await Promise.all([asked, other]);
      }, 1);
      await assert.rejects(handle.result(), /scripted/);
      down = false;
      await handle.resume();
      await handle.result();
      assert.deepEqual(paid, returns ? [] : ["pay"]);
    }
  },

  async "a resume asks before it repeats a held tool"({ submit }) {
    for (const answer of ["repeat", "failed"]) {
      [down, paid.length] = [true, 0];
      const tools = { pay: { ...pay, metadata: { caxton: { holdFor: "ops" } } } };
      const handle = await submit(() => ask(tools), 1);
      await assert.rejects(handle.result(), /scripted/);
      await handle.resume();
      await handle.answer(await handle.question(), "repeat");
      const question = await handle.question();
      down = false;
      assert.equal(paid.length, 0);
      await handle.answer(question, answer);
      assert.match(String(await handle.result()), answer === "repeat" ? /paid/ : /^error/);
      assert.equal(paid.length, Number(answer === "repeat"));
    }
  },

  async "a resume keeps an outage that a fallback has followed"({ submit }) {
    for (const place of ["onStepFinish", "prepareStep", "stopWhen", "stream", "beside"])
      for (const reaction of ["effect", "nested", "agent", "log"]) {
        [down, paid.length] = [true, 0];
        let release!: () => void;
        let asks!: () => void;
        const asked = new Promise<void>((resolve) => (asks = resolve));
        const reacted = new Promise<void>((resolve) => (release = resolve));
        const model = scripted(
          ["pay"],
          ({ prompt }) =>
            down && prompt[1] && (asks(), reacted).then(() => Promise.reject(httpError(401))),
        );
        const settings = { ...loop, model, tools: { pay } };
        const tools = { backup: action(() => paid.push("backup")) };
        const handle = await submit(async (run) => {
          const react = async (parts: { type: string }[] = []): Promise<undefined> => {
            if (!parts.some(({ type }) => type === "tool-error")) return;
            if (reaction === "agent")
              await generate({ ...loop, model: scripted(["backup"]), tools });
            else if (reaction === "effect") await run.effect("backup", () => paid.push("backup"));
            else if (reaction === "nested")
              await run.step("react", () => run.effect("backup", () => paid.push("backup")));
            else await run.step("log", () => 1);
            release();
          };
          if (place === "onStepFinish")
            await generate({ ...settings, onStepFinish: ({ content }) => react(content) });
          else if (place === "prepareStep")
            await generate({ ...settings, prepareStep: ({ steps }) => react(steps[0]?.content) });
          else if (place === "stopWhen")
            await generate({
              ...settings,
              stopWhen: ({ steps }) => react(steps[0]?.content).then(Boolean),
            });
          else if (place === "beside")
            await Promise.all([
              generate(settings),
              (down ? asked : Promise.resolve()).then(() => react([{ type: "tool-error" }])),
            ]);
          else
            for await (const part of stream({ ...settings, onError() {} }).stream) {
              if (part.type === "error") throw part.error;
              await react([part]);
            }
        }, 1);
        await assert.rejects(handle.result(), /scripted/);
        await handle.resume();
        await assert.rejects(handle.result(), /scripted/);
        down = false;
        await handle.resume();
        await handle.result();
        const expected =
          reaction === "log" ? ["pay"] : place === "beside" ? ["backup", "pay"] : ["backup"];
        assert.deepEqual(paid, expected, `${place} ${reaction}`);
      }
  },

  async "a tool cannot wait out the recorded failure of its sub-agent"({ submit }) {
    [down, paid.length] = [true, 0];
    const sub = action(() =>
      ask({ pay }).catch(() => Promise.reject(new RetryAfter(0, { charged: false }))),
    );
    const handle = await submit(() => ask({ sub }), 1);
    await assert.rejects(handle.result({ timeout: "20s" }), /every further try/);
    down = false;
    await handle.resume();
    assert.deepEqual([await handle.result(), paid], ["text:text:paid", ["pay"]]);
  },

  async "an agent that has lost a race keeps its failures"({ submit }) {
    [down, paid.length] = [true, 0];
    const handle = await submit(async (run) => {
      const wait = action(() => run.signal("never"));
      await Promise.race([ask({ pay, wait }), run.sleep("limit", "2s")]);
      await run.effect("backup", () => 1);
      await run.effect("ship", () => "x".repeat(2_000_000));
    }, 1);
    await assert.rejects(handle.result(), /unusable/);
    const tools = (await handle.previewResume()).filter(({ key }) => key.includes("/pay-"));
    assert.deepEqual(
      tools.map(({ runsAgain }) => runsAgain),
      [false],
    );
  },

  async "a resume repeats unread failures despite other tools, but not after an undo"({ submit }) {
    for (const reaction of ["none", "undo", "fallback"]) {
      [down, paid.length] = [true, 0];
      const handle = await submit(async (run) => {
        const late = action(async () => {
          await run.sleep("nap", "1s");
          return run.effect("mail", () => "sent");
        });
        const beside = run.sleep("beside", 500).then(() => run.effect("other", () => 1));
        const agent = ask({ pay, sub: action(() => ask({ pay })), late });
        try {
          return (await Promise.all([agent, beside]))[0];
        } catch (error) {
          if (reaction === "fallback") return ask({ pay });
          if (reaction === "undo") await run.effect("undo", () => 1);
          throw error;
        }
      }, 1);
      await assert.rejects(handle.result(), /scripted/);
      down = false;
      await handle.resume();
      if (reaction === "undo") await assert.rejects(handle.result(), /scripted/);
      else assert.doesNotMatch(String(await handle.result()), /error/);
      assert.equal(paid.length, { none: 2, undo: 0, fallback: 1 }[reaction], reaction);
    }
  },
});
