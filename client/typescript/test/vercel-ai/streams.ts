import assert from "node:assert/strict";
import * as ai from "ai";
import { action, httpError, loop, scripted } from "../scripted-ai.js";
import { cases, gate, replay, untilSuspended } from "../serving.js";
import { output, stream, wrap } from "./fixtures.js";

cases(0, {
  async "long: code after a stream does not run when the handler leaves"({ submit, server }) {
    const tools = { pay: action(() => "paid", { needsApproval: true }) };
    const agent = wrap(new ai.ToolLoopAgent({ model: scripted(["pay"]), tools }));
    for (const way of ["text", "ui", "consume"]) {
      let ends = 0;
      const handle = await submit(async () => {
        const result = await agent.stream({ prompt: "go" });
        if (way === "consume") await result.consumeStream();
        else
          for await (const part of way === "ui" ? result.toUIMessageStream() : result.textStream)
            assert(part);
        ends++;
      });
      const question = await handle.question();
      await untilSuspended(server, handle);
      await handle.answer(question, true);
      await handle.result();
      assert.equal(ends, 1, way);
    }
  },

  async "long: an aborted stream delivers its text so far in each pass"({ call }) {
    const texts: string[] = [];
    const words = [..."the text so far"];
    await call(async (run) => {
      const controller = new AbortController();
      const model = scripted();
      const parts = [
        { type: "text-start", id: "t" },
        ...words.splice(0).map((delta) => ({ type: "text-delta", id: "t", delta })),
      ];
      const pull = (out: ReadableStreamDefaultController) => {
        if (!parts.length) controller.abort();
        controller.signal.throwIfAborted();
        out.enqueue(parts.shift());
      };
      model.doStream = () =>
        Promise.resolve({ stream: new ReadableStream({ pull }, { highWaterMark: 0 }) });
      let text = "";
      for await (const part of stream({
        ...loop,
        model,
        streamRetries: 1,
        abortSignal: controller.signal,
      }).fullStream)
        text += part.type === "text-delta" ? part.text : part.type === "abort" ? "!" : "";
      texts.push(text);
      replay(run);
    });
    assert.deepEqual(texts, ["the text so far!", "the text so far!"]);
  },

  async "streamRetries repeats a stream that breaks"({ call }) {
    const model = scripted();
    let count = 0;
    model.doStream = () => {
      count++;
      const part = { type: "error", error: new Error("broken") } as const;
      return Promise.resolve({ stream: new ReadableStream({ start: (out) => out.enqueue(part) }) });
    };
    const quick = wrap(ai.streamText, { modelOptions: { backoff: 0 } });
    await call(() => quick({ ...loop, model, streamRetries: 2, onError() {} }).consumeStream());
    assert.equal(count, 3);
  },

  async "long: a stream that failed at its start can be resumed"({ submit }) {
    let broken = true;
    const model = scripted([], () => broken && Promise.reject(httpError(401)));
    const handle = await submit(() => stream({ ...loop, model }).text, 1);
    await assert.rejects(handle.result());
    broken = false;
    await handle.resume();
    assert.equal(await handle.result(), "go ");
  },

  async "long: a stream that ends early is requested again"({ call }) {
    const model = Object.assign(scripted(), { provider: "openai.chat" });
    const { doStream } = model;
    model.doStream = () => {
      model.doStream = doStream;
      return Promise.resolve({
        stream: ReadableStream.from([
          { type: "text-delta", id: "t", delta: "fi" } as const,
          { type: "finish", finishReason: { unified: "interrupted" } } as never,
        ]),
      });
    };
    assert.equal(await call(() => stream({ model, prompt: "final" }).text), "final");
  },

  async "long: text is live, and a broken stream is taken back"({ submit }) {
    const model = scripted();
    const { doStream } = model;
    const heard = gate();
    model.doStream = () => {
      model.doStream = doStream;
      const draft = new ReadableStream({
        async start(controller) {
          controller.enqueue({ type: "text-delta", id: "t", delta: "draft" });
          await heard.opened;
          controller.enqueue({ type: "error", error: httpError(500) });
        },
      });
      return Promise.resolve({ stream: draft });
    };
    const agent = wrap(new ai.ToolLoopAgent({ model }));
    const handle = await submit(async () => (await agent.stream({ prompt: "final" })).text);
    for await (const { text } of handle.follow()) if (text === "draft") heard.open();
    assert.deepEqual([await output(handle), await handle.result()], ["final", "final"]);
  },
});
