/** Milliseconds, or a number with a unit such as "30s". */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h" | "d"}`;

const UNITS: Record<string, number> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

export function millis(duration: Duration = 0): number {
  const value = typeof duration === "number" ? duration : parse(duration);
  if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER)) {
    throw new RangeError(
      `the duration is '${String(duration)}', but must be non-negative milliseconds or text such as "30s" (ms, s, m, h, d)`,
    );
  }
  return Math.ceil(value);
}

const DURATION_FIELDS = [
  ...["years", "months", "weeks", "days", "hours", "minutes"],
  ...["seconds", "milliseconds", "microseconds", "nanoseconds"],
];

function parse(text: string): number {
  const [, amount, unit = ""] = /^([\d.]+)([a-z]+)$/.exec(text) ?? [];
  return Number(amount) * (UNITS[unit] ?? NaN);
}

/** Such a value is immutable, and has no fields that show its state. */
export function isTemporal(value: unknown): boolean {
  return Object.prototype.toString.call(value).startsWith("[object Temporal.");
}

export type TemporalClass = { from(data: unknown): object };

/** Returns what `from` needs. A duration's text would turn 1,500 ms into 1 s and 500 ms. */
export function temporalData(value: object): unknown {
  if (!("years" in value)) return JSON.parse(JSON.stringify(value));
  return Object.fromEntries(DURATION_FIELDS.map((name) => [name, Reflect.get(value, name)]));
}

/** Returns the milliseconds of an optional timeout. */
export function limit(timeout?: Duration): number {
  return timeout === undefined || timeout === Infinity ? Infinity : millis(timeout);
}

/** Monotonic milliseconds with the same origin on every thread. */
export function now(): number {
  const [seconds, nanos] = process.hrtime();
  return seconds * 1000 + Math.floor(nanos / 1e6);
}
