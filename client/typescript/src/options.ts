/** Rejects a misspelled option, which plain JavaScript would silently ignore. */
export function checkOptions(options: unknown, names: readonly string[]): void {
  if (typeof options !== "object" || options === null) {
    throw new TypeError(`the options must be an object with any of ${names.join(", ")}`);
  }
  for (const name in options) {
    if (!names.includes(name))
      throw new TypeError(`unknown option '${name}'; use ${names.join(", ")}`);
  }
}

export function checkFlag(name: string, value: unknown = false): boolean {
  if (typeof value === "boolean") return value;
  throw new TypeError(`${name} must be true or false`);
}

export function checkInteger(name: string, value: number, min: number, max = 2 ** 32 - 1): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new RangeError(`${name} is ${value}, but must be an integer from ${min} to ${max}`);
}
