// Recognises a value that was made from a signal's payload.
const PARTS_MAX = 100;

/** Whether `result` is the payload or one of its parts, or directly contains the payload. */
export function isTakenFrom(result: unknown, payload: unknown): boolean {
  if (payload === undefined) return false;
  const members: unknown[] = result && typeof result === "object" ? Object.values(result) : [];
  return result === payload || members.includes(payload) || dataOf(payload).includes(result);
}

/** A text or number that both share, such as an id, may also come from elsewhere. */
export function mayQuote(result: unknown, payload: unknown): boolean {
  const quoted = phrasesOf(payload);
  return phrasesOf(result).some((phrase) => quoted.some((part) => phrase.includes(part)));
}

/** Returns the value's texts and numbers, with one space before and after each word or symbol. */
function phrasesOf(value: unknown): string[] {
  return dataOf(value)
    .filter((part) => typeof part === "string" || typeof part === "number")
    .map((part) => ` ${part} `.replace(/\p{S}/gu, " $& ").replace(/[\p{P}\s]+/gu, " "))
    .filter((phrase) => phrase !== " ");
}

/** Returns the value and its outermost parts, without flags. It calls no getter. */
function dataOf(value: unknown): unknown[] {
  const parts = [value];
  for (const part of parts) {
    if (!part || typeof part !== "object" || ArrayBuffer.isView(part)) continue;
    for (const key of Object.keys(part).slice(0, PARTS_MAX - parts.length))
      parts.push(Object.getOwnPropertyDescriptor(part, key)?.value);
  }
  return parts.filter((part) => part && part !== true && part !== 1);
}
