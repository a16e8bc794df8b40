import { inspect } from "node:util";

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(inspect(thrown), { cause: thrown });
}

/** Returns the text that is recorded for a failure, within the cluster's limit of 1 KiB. */
export function describe(thrown: unknown, prefix = ""): string {
  const { name, message } = asError(thrown);
  return truncate(`${prefix}${name}: ${message}`, 1024);
}

export function truncate(text: string, bytes: number): string {
  return new TextDecoder().decode(Buffer.from(text).subarray(0, bytes), { stream: true });
}

export function warn(...parts: unknown[]): void {
  console.warn("caxton:", ...parts);
}
