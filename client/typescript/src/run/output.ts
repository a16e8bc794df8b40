import { StringDecoder } from "node:string_decoder";
import { Bytes } from "../bytes.js";
import type { pb } from "../protocol/index.js";

/** New text. If `replaces` is true, a retry took back some output and this is the whole text. */
export interface Output {
  text: string;
  replaces: boolean;
}

/** Turns parts, which can replace earlier ones, into new text. */
export class OutputReader {
  readonly #text = new Bytes();
  readonly #decoder = new StringDecoder();
  #end = 0;

  accept({ offsetBytes, body }: pb.Part): Output[] {
    this.#end = offsetBytes + body.length;
    const known = this.#text.copy(offsetBytes, this.#end);
    if (!known.equals(body.subarray(0, known.length))) {
      this.#text.replaceFrom(offsetBytes, body);
      return this.#replace();
    }
    const added = body.subarray(known.length);
    this.#text.replaceFrom(this.#text.length, added);
    const text = this.#decoder.write(added);
    return text ? [{ text, replaces: false }] : [];
  }

  finish(): Output[] {
    return this.#end < this.#text.length ? this.#replace() : [];
  }

  #replace(): Output[] {
    this.#decoder.end();
    return [{ text: this.#decoder.write(this.#text.copy(0, this.#end)), replaces: true }];
  }
}
