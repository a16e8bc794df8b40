// This thread has its own connection, so a handler that blocks the event loop cannot delay it.
import { parentPort, workerData } from "node:worker_threads";
import { type Settings, Transport } from "../transport/transport.js";
import type { Registration } from "./messages.js";
import { Renewer } from "./renewer.js";

const transport = new Transport(workerData as Settings);

parentPort?.on("message", (message: Registration | "close") => {
  if (message === "close") void transport.close().then(() => process.exit());
  else void new Renewer(transport, message).run();
});
parentPort?.postMessage("ready");
