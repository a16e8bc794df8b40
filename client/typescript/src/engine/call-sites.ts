// Identifies where a concurrent branch began an operation. A resume uses this to tell the next item
// of a batch from the undo of a failure.
import { createHash } from "node:crypto";

import type { Operation } from "./scope.js";

const FRAMES_MAX = 24;
// Reading a stack is slow, and a batch of this width has no limiter.
const CONCURRENT_MAX = 256;

export function readStack(frames: number): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = frames + 1;
  try {
    return String(new Error().stack);
  } catch {
    // The program's own formatter has failed. In an async hook, that would end the process.
    return "";
  } finally {
    Error.stackTraceLimit = limit;
  }
}

export function noteCallSite({ origin, scope }: Operation): void {
  const { size } = scope.queue.open;
  if (size < 2 || size > CONCURRENT_MAX) return;
  // What lies below a branch differs before and after its first await.
  const frames = readStack(FRAMES_MAX)
    .replaceAll(/\n.*\bnode:.*/g, "")
    .replace(/\n\s*at (Array\.|Function\.from|async Promise\.)[^]*/, "");
  origin.site = createHash("sha256").update(frames).digest().readUInt32LE() || 1;
}
