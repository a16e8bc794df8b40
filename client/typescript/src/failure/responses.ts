// Reads the response that an error carries, without importing the client that threw it.

const DELAY_MILLIS_MAX = 365 * 86_400_000;
const DELAY_UNIT_MILLIS = { "retry-after-ms": 1, "grpc-retry-pushback-ms": 1, "retry-after": 1000 };
const STATUS_PATHS = [
  "status",
  "statusCode",
  "response.status",
  "response.statusCode",
  "$metadata.httpStatusCode",
];
const HEADER_PATHS = [
  "response.headers",
  "$response.headers",
  "responseHeaders",
  "headers",
  "metadata",
];

/** Returns undefined if the function throws. */
export function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Follows properties. Returns undefined if one is missing or throws. */
export function get(value: unknown, path: string): unknown {
  return attempt(() =>
    path
      .split(".")
      .reduce((at, name) => (at as Record<string, unknown> | undefined)?.[name], value),
  );
}

export function text(value: unknown, path: string): string {
  const found = get(value, path);
  return typeof found === "string" ? found : "";
}

/** Returns the names of the value's class and its base classes. */
export function classNames(value: unknown): string[] {
  const parent = attempt((): unknown => Object.getPrototypeOf(value));
  return parent ? [text(parent, "constructor.name"), ...classNames(parent)] : [];
}

export function statusOf(error: unknown): number | undefined {
  const within = (path: string, min: number, max: number) => {
    const value = get(error, path) as number;
    return Number.isInteger(value) && value >= min && value <= max ? value : undefined;
  };
  if (/^\d+ [A-Z_]+: /.test(text(error, "message")) && within("code", 1, 16))
    return within("code", 1, 16);
  // The status of a child process is its exit code.
  if (get(error, "pid") !== undefined) return undefined;
  return STATUS_PATHS.map((path) => within(path, 100, 599)).find(Boolean);
}

/** Reads a Headers object, gRPC metadata or a plain object. */
export function headerEntries(headers: unknown): [string, string][] {
  const source = headers as { entries?(): Iterable<[string, unknown]>; getMap?(): object };
  return (
    attempt(() =>
      Array.from(
        source.entries?.() ?? Object.entries(source.getMap?.() ?? source),
        ([name, value]): [string, string] => [name.toLowerCase(), String(value)],
      ),
    ) ?? []
  );
}

export function retryAfterOf(error: unknown): number | undefined {
  const headers = new Map(HEADER_PATHS.flatMap((path) => headerEntries(get(error, path))));
  for (const [name, unit] of Object.entries(DELAY_UNIT_MILLIS)) {
    const value = headers.get(name)?.trim() ?? "";
    let delay = NaN;
    if (/^\d+(\.\d+)?$/.test(value)) delay = Math.round(Number(value) * unit);
    else if (value.endsWith(" GMT")) delay = Math.max(0, Date.parse(value) - Date.now());
    if (delay <= DELAY_MILLIS_MAX) return delay;
  }
  return undefined;
}
