// The worker of client/python/tests/encryption, in TypeScript.
import { App, FinalFailure, KeyedAgent, StepFailed } from "caxton-sdk";

const app = new App();
const upper = app.remote<string, string>("upper");

app.task("everything", async (run, text: string) => {
  await run.effect("pay", () => {
    console.log("paid");
    return text;
  });
  run.say(text);
  try {
    await run.step("broken", () => {
      throw new FinalFailure(text);
    });
  } catch (error) {
    if (!(error instanceof StepFailed && error.message.includes(text))) throw error;
  }
  await run.onCancel("undo", upper, text);
  const child = await run.call("child", upper, text);
  const answer = await run.ask("ask", text, { permits: text });
  const signal = await run.signal<string>("go").catch(() => "the handler saw an error");
  run.say(signal);
  return child + answer.text + signal;
});

new KeyedAgent(app, "texts", { value: "" }).method(
  "append",
  (_, state, more: string) => (state.value.value += more),
);

await app.serve();
