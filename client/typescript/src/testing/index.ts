/// <reference types="node" preserve="true" />
/** Test durable functions against a real, disposable server whose clock can be advanced. */

export { CheckFailed, type CheckOptions } from "./check.js";
export { checkReplay, type ReplayOptions } from "./replay/index.js";
export { type Difference, ReplayFailed, type ReplayReport } from "./replay/report.js";
export { TestServer, testServer, type AdvanceOptions } from "./server.js";
