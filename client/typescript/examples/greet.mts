import { App } from "caxton-sdk";

const app = new App({ declareOptions: true });

const greet = app.task("greet", async (run, name: string) => {
  await run.step("announce", () => console.log(`Preparing a greeting for ${name}`));
  await run.sleep("pause", "5s");
  return `Hello, ${name}!`;
});

const worker = await app.start();
console.log(await greet.call("world", { id: "hello-typescript" }));
await worker.stop();
