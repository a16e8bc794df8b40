import { AsyncLocalStorage } from "node:async_hooks";
import type { Run } from "caxton-sdk";
import type { ToolContext } from "caxton-sdk/vercel-ai";

/** Spares the helpers of tests a parameter for the run or tool that calls them. */
export const callers = new AsyncLocalStorage<Run | ToolContext>();
