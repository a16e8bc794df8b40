import { EMPTY } from "./protocol/index.js";

/** A buffer that grows. Lower `length` to truncate it. */
export class Bytes {
  length = 0;
  #buffer = EMPTY;

  replaceFrom(offset: number, data: Buffer): void {
    this.length = offset + data.length;
    if (this.length > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer, data], 2 * this.length);
    data.copy(this.#buffer, offset);
  }

  copy(start: number, end = this.length): Buffer {
    return Buffer.from(this.#buffer.subarray(start, Math.min(end, this.length)));
  }
}
