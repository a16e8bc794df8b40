/** A number with more digits than a `number` holds. Arithmetic rounds it, but storing it does not. */
export class LongDecimal extends Number {
  constructor(readonly text: string) {
    super(text);
    if (!/^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i.test(text)) {
      throw new TypeError(`'${text}' is not a JSON number`);
    }
  }

  override toString(radix = 10): string {
    return radix === 10 ? this.text : super.toString(radix);
  }
}

/** Whether a JSON number is no spelling of the nearest `number`. */
export function isRounded(text: string): boolean {
  const [value, digits] = [Number(text), significant(text)];
  if (!digits || digits === significant(String(value))) return false;
  // C prints 0.1 as 0.10000000000000001.
  return digits.length > 17 || digits !== significant(value.toPrecision(digits.length));
}

function significant(text: string): string {
  return /[1-9](\d*[1-9])?/.exec(text.replace(/e.*|\./gi, ""))?.[0] ?? "";
}
