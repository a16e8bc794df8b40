// Recognises a value that was made from a signal's payload.
const PARTS_MAX = 100;

/** Whether `result` contains the payload or one of its parts, possibly inside a longer text. */
export function isMadeFrom(result: unknown, payload: unknown): boolean {
  if (payload === undefined) return false;
  // A flag or a small number is as likely to be the code's own constant.
  const sources = partsOf(payload).filter(
    (part, at) => !at || (part && part !== true && part !== 1),
  );
  return partsOf(result).some((part) =>
    sources.some(
      (source) =>
        part === source ||
        (typeof part === "string" &&
          typeof source === "string" &&
          source.length > 1 &&
          part.includes(source)),
    ),
  );
}

/** Returns the value and its outermost parts. It calls no getter, which could have an effect. */
function partsOf(value: unknown): unknown[] {
  const parts = [value];
  for (const part of parts) {
    if (!part || typeof part !== "object" || ArrayBuffer.isView(part)) continue;
    for (const key of Object.keys(part).slice(0, PARTS_MAX - parts.length))
      parts.push(Object.getOwnPropertyDescriptor(part, key)?.value);
  }
  return parts;
}
