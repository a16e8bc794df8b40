/** Test durable functions against a real, disposable server whose clock can be advanced. */

export { CheckFailed, type CheckOptions } from "./check.js";
export { TestServer, testServer, type AdvanceOptions } from "./server.js";
